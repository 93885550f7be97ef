<configuration>
  <!-- Else logback tells at length that the jar of the node has such a file too. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Clients print a stack trace for each connection that breaks, and here servers are killed. -->
  <logger name="org.apache.zookeeper" level="ERROR"/>
  <logger name="org.apache.curator" level="ERROR"/>
  <logger name="io.etcd" level="ERROR"/>
  <!-- ZooKeeper's servers, whose output is in a file of their own. -->
  <logger name="org.apache.zookeeper.server" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>

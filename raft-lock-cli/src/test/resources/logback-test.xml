<configuration>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} [%thread] %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The engine calls it an error when a peer cannot be reached, which these tests see to. -->
  <logger name="com.alipay" level="OFF"/>
  <root level="ERROR">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>

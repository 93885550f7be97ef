<?xml version="1.0" encoding="UTF-8"?>
<!-- For all commands but "server": programs read their standard output. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>raft-lock: %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="com.alipay" level="ERROR"/>
  <!-- The commands report what the client warns of. -->
  <logger name="io.raftlock.client" level="ERROR"/>
  <logger name="io.raftlock.client.CredentialsCheck" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>

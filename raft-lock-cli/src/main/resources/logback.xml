<?xml version="1.0" encoding="UTF-8"?>
<!-- To use another one: RAFT_LOCK_JAVA_OPTS=-Dlogback.configurationFile=FILE -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDOUT" class="ch.qos.logback.core.ConsoleAppender">
    <filter class="io.raftlock.cli.ElectionFilter"/>
    <encoder>
      <charset>UTF-8</charset>
      <pattern>%d{"yyyy-MM-dd'T'HH:mm:ss.SSS'Z'", UTC} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- The engine reports each of its steps at INFO; the node says those that matter. -->
  <logger name="com.alipay" level="WARN"/>
  <!-- About a member that is down these complain up to twenty times a second for as long as it is. -->
  <logger name="com.alipay.sofa.jraft.core.Replicator" level="OFF"/>
  <logger name="com.alipay.sofa.jraft.core.ReplicatorGroupImpl" level="OFF"/>
  <logger name="com.alipay.sofa.jraft.rpc.impl.AbstractClientService" level="OFF"/>
  <!-- Warns that a new node has no snapshot. -->
  <logger name="com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage" level="ERROR"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.raftlock" level="INFO"/>
  <!-- Whatever log-level says. -->
  <logger name="io.raftlock.audit" level="INFO"/>
  <logger name="io.raftlock.cli.LogLevelWatch" level="INFO"/>
  <root level="INFO">
    <appender-ref ref="STDOUT"/>
  </root>
</configuration>

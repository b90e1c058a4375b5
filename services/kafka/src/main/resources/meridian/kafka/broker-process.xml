<?xml version="1.0" encoding="UTF-8"?>
<!-- What the broker's own process logs: its node reads it and puts it into its own log. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="node" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{0}: %msg%n%ex{short}</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.kafka.clients.NetworkClient" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="node"/>
  </root>
</configuration>

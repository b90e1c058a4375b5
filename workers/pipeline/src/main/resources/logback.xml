<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <!-- The node adds the time, and keeps the lines for `meridian flow logs`. -->
  <appender name="node" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%level %logger{0}: %message%n%exception{1}</pattern>
    </encoder>
  </appender>
  <logger name="meridian.worker.PipelineRun" level="INFO"/>
  <!-- These warn about what is normal here. -->
  <logger name="org.apache.flink.runtime.security" level="ERROR"/>
  <logger name="org.apache.flink.metrics" level="ERROR"/>
  <logger name="org.apache.flink.runtime.metrics" level="ERROR"/>
  <logger name="org.apache.flink.runtime.util.HadoopUtils" level="ERROR"/>
  <logger name="org.apache.hadoop" level="ERROR"/>
  <logger name="org.apache.flink.connector.kafka.sink" level="ERROR"/>
  <logger name="org.apache.kafka.clients.producer.internals.Sender" level="ERROR"/>
  <logger name="org.apache.flink.runtime.checkpoint.CheckpointFailureManager" level="ERROR"/>
  <logger name="org.apache.kafka.common.utils.AppInfoParser" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="node"/>
  </root>
</configuration>

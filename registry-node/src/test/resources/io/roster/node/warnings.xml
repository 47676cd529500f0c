<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger [%thread] %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Warns whenever a node leaves: docs/applications/embedding.md says so. -->
  <logger name="com.hazelcast" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>

<configuration>
  <!-- The log goes to standard error, because commands print to standard output. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <!-- A worker's name follows the thread name. -->
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level %logger{24} [%thread%replace( %X{worker}){' $', ''}] %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.roster" level="${ROSTER_LOG_LEVEL:-INFO}"/>
  <!-- The pool warns for each broken connection. Roster logs an outage once. -->
  <logger name="com.zaxxer.hikari" level="ERROR"/>
  <!-- io.microraft has no level here, so that a voter passes its exceptions through Roster's queue. -->
  <!-- Hazelcast warns of every split and merge in detail; Roster logs a summary. -->
  <logger name="com.hazelcast" level="${ROSTER_LOG_LEVEL_HAZELCAST:-OFF}"/>
  <logger name="io.roster.reports" level="${ROSTER_LOG_LEVEL_REPORTS:-WARN}"/>
  <!-- Roster reports bind failures itself. -->
  <logger name="io.javalin" level="OFF"/>
  <!-- Netty needs a hardware address only to number its channels. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <root level="${ROSTER_LOG_LEVEL_OTHERS:-WARN}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>

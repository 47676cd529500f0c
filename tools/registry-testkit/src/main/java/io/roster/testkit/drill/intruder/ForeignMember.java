package io.roster.testkit.drill.intruder;

import io.roster.node.config.HostPort;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.drill.Poll;
import io.roster.testkit.drill.intruder.Attack.NotRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/** A plain Hazelcast member that knows the cluster's name and a member's address. */
final class ForeignMember {

  private static final Duration JOINED_WITHIN = Duration.ofSeconds(30);
  private static final Pattern MEMBERS = Pattern.compile("Members \\{size:(\\d+)");

  /** What Hazelcast logs when a node replies with its own handshake. */
  private static final String REFUSED = "Unknown protocol";

  private ForeignMember() {}

  /** Starts the member and checks that it cannot join. */
  static String join(JvmCluster jvms, String clusterName, HostPort member)
      throws IOException, InterruptedException, NotRefusedException {
    var config = jvms.folder().resolve("foreign.yaml");
    Files.writeString(
        config,
        """
        hazelcast:
          cluster-name: %s
          properties:
            hazelcast.phone.home.enabled: false
            hazelcast.logging.type: jdk
          network:
            port:
              port: 0
            interfaces:
              enabled: true
              interfaces: [127.0.0.1]
            join:
              auto-detection:
                enabled: false
              tcp-ip:
                enabled: true
                member-list: ["%s"]
        """
            .formatted(clusterName, member));
    var foreign =
        jvms.start(
            JvmLaunch.of("foreign", "com.hazelcast.core.server.HazelcastMemberStarter", List.of())
                .withSmallJvm(128)
                .withJvmOptions(List.of("-Dhazelcast.config=" + config)));
    try {
      var poll = Poll.everyMillis(100);
      poll.until(
          IntruderCluster.READY_WITHIN,
          () -> !foreign.isAlive() || hasReply(Files.readString(foreign.log())));
      poll.until(
          JOINED_WITHIN,
          () -> !foreign.isAlive() || MEMBERS.matcher(Files.readString(foreign.log())).find());
      return refusalIn(Files.readString(foreign.log()));
    } finally {
      foreign.kill();
    }
  }

  /** A member that never got a reply, for example because it could not start, proves nothing. */
  static String refusalIn(String log) throws NotRefusedException {
    if (hasJoined(log)) {
      throw new NotRefusedException("it joined the cluster");
    }
    if (!log.contains(REFUSED)) {
      throw new NotRefusedException("expected the node's refusal in its log, got: none");
    }
    return "it was asked to authenticate and did not join";
  }

  private static boolean hasReply(String log) {
    return log.contains(REFUSED) || hasJoined(log);
  }

  private static boolean hasJoined(String log) {
    return MEMBERS.matcher(log).results().anyMatch(found -> Integer.parseInt(found.group(1)) > 1);
  }
}

package io.roster.testkit.drill.gossip;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.patience.PatientTests;
import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.membership.internal.udp.GossipSettings;
import io.roster.testkit.agent.AgentInput;
import io.roster.testkit.agent.AgentLine;
import io.roster.testkit.cluster.ReadyLine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * A JVM that runs only gossip. Arguments: {@code NAME ADDRESS PORT SECRET-FILE SEED…}. It prints
 * every membership change with a timestamp, and exits when its input closes.
 */
public final class GossipNodeMain {

  /** The shortest stall that is reported. */
  static final Duration STALL = GossipOptions.lan().probeInterval().dividedBy(2);

  private static final Duration STALL_POLL = Duration.ofMillis(20);
  private static final String CLUSTER = "drill";

  private GossipNodeMain() {}

  public static void main(String[] args) throws IOException {
    int port = Integer.parseInt(args[2]);
    var bind = new InetSocketAddress(InetAddress.ofLiteral(args[1]), port);
    var secret = Files.readString(Path.of(args[3])).strip();
    List<InetSocketAddress> seeds =
        Arrays.stream(args)
            .skip(4)
            .map(seed -> new InetSocketAddress(InetAddress.ofLiteral(seed), port))
            .toList();
    var id = new NodeId(new NodeName(args[0]), System.currentTimeMillis());
    var settings =
        GossipSettings.of(id, CLUSTER, Keyring.fromPassphrase(secret, CLUSTER), bind)
            .withOptions(
                PatientTests.suspicionMultiplier()
                    .map(GossipOptions.lan()::withSuspicionMultiplier)
                    .orElseGet(GossipOptions::lan))
            .withSeeds(() -> seeds);
    try (var membership = GossipMembership.start(settings)) {
      membership.subscribe(GossipNodeMain::onEvent);
      Thread.ofPlatform().daemon().start(() -> reportStalls(membership));
      System.out.println(ReadyLine.PREFIX + "}");
      AgentInput.readAll(_ -> {});
    }
  }

  private static void reportStalls(GossipMembership membership) {
    for (long before = System.nanoTime(); ; ) {
      LockSupport.parkNanos(STALL_POLL.toNanos());
      var _ = membership.pulse(); // waits for the gossip thread
      long now = System.nanoTime();
      if (now - before > STALL.plus(STALL_POLL).toNanos()) {
        AgentLine.print(Sighting.Kind.STALLED.name(), membership.self().id().name(), before);
      }
      before = now;
    }
  }

  private static void onEvent(MemberEvent event) {
    long nanos = System.nanoTime();
    switch (event) {
      case MemberEvent.Up _ -> print(Sighting.Kind.UP, event, nanos);
      case MemberEvent.Down _ -> print(Sighting.Kind.DOWN, event, nanos);
      case MemberEvent.Suspected _ -> print(Sighting.Kind.SUSPECTED, event, nanos);
      case MemberEvent.Refuted _ -> print(Sighting.Kind.REFUTED, event, nanos);
      case MemberEvent.Updated _ -> {}
    }
  }

  private static void print(Sighting.Kind kind, MemberEvent event, long nanos) {
    AgentLine.print(kind.name(), event.member().id().name(), nanos);
  }
}

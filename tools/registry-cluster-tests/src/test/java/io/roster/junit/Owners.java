package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.RosterNode;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.core.ThrowingRunnable;

/** Shorthands for tests with processes that own names. */
public final class Owners {
  public static final Map<String, String> ADDRESS = Map.of("address", "web-1:80");

  private Owners() {}

  public static Pid idle(RosterNode node) {
    return node.system().spawn(self -> self.receive(Void.class));
  }

  /** Kills a process and waits for its exit. */
  static void kill(RosterNode node, Pid pid) {
    node.system().exit(pid, ExitReason.killed());
    node.system().awaitExit(pid, TIMEOUT);
  }

  /** Registers a new process, with {@link #ADDRESS} as its metadata. */
  public static Claim own(RosterNode node, String name) {
    assertThat(node.names().register(new ProcessName(name), idle(node), ADDRESS))
        .isInstanceOf(Registration.Registered.class);
    return claim(node, name);
  }

  public static Claim claim(RosterNode node, String name) {
    return node.names().claim(name).orElseThrow();
  }

  /** Monitors {@code pid} from {@code node}. Dependent stages run as soon as the monitor fires. */
  static CompletableFuture<Signal.Down> afterDown(RosterNode node, Pid pid) {
    var down = new CompletableFuture<Signal.Down>();
    var _ =
        node.system()
            .spawn(
                self -> {
                  var _ = self.monitor(pid);
                  down.complete(self.receive(Signal.Down.class));
                });
    return down;
  }

  /** Waits for what another node learns a moment later. Unlike settling, it skips no delay. */
  static void eventually(ThrowingRunnable assertion) {
    await().pollInterval(Duration.ofMillis(2)).atMost(TIMEOUT).untilAsserted(assertion);
  }
}

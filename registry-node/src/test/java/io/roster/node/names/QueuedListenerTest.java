package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.ListenerQueue;
import io.roster.node.names.NameEvent.Moved;
import io.roster.node.names.NameEvent.Registered;
import io.roster.node.names.NameEvent.Unregistered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What listeners get after their queue has been full. */
class QueuedListenerTest {
  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final Pid P = new Pid(NODE, 1);
  private static final Pid Q = new Pid(NODE, 2);
  private static final Pid R = new Pid(NODE, 3);
  private final CompletableFuture<Boolean> resume = new CompletableFuture<>();
  private final List<Object> seen = new ArrayList<>();
  private final ListenerQueue queue =
      new ListenerQueue("", "listener", Thread.ofVirtual().factory(), Duration.ZERO, Runnable::run);

  @BeforeEach
  void fill() {
    var isBlocked = new CompletableFuture<Boolean>();
    queue.add(
        () -> {
          isBlocked.complete(true);
          resume.join();
        });
    isBlocked.join();
    for (int i = 0; i < ListenerQueue.CALLS_MAX; i++) {
      queue.add(() -> {});
    }
  }

  @Test
  void a_name_listener_gets_the_net_change_of_each_name_and_then_every_event_again() {
    var listener = new QueuedListener(queue, seen::add);
    for (int i = 0; i < 1_000; i++) {
      listener.on(new Registered(name("session/" + i), P));
      listener.on(new Unregistered(name("session/" + i), P));
    }
    List.of(
            new Registered(name("new"), P),
            new Moved(name("new"), P, Q),
            new Unregistered(name("replaced"), P),
            new Registered(name("replaced"), R),
            new Moved(name("ended"), P, Q),
            new Unregistered(name("ended"), Q),
            new Moved(name("back"), P, Q),
            new Moved(name("back"), Q, P))
        .forEach(listener::on);
    assertThat(queue.size()).isEqualTo(ListenerQueue.CALLS_MAX + 1);

    drain();
    listener.on(new Registered(name("later"), P));
    listener.on(new Unregistered(name("later"), P));
    drain();

    assertThat(seen)
        .containsExactly(
            new Registered(name("new"), Q),
            new Moved(name("replaced"), P, R),
            new Unregistered(name("ended"), P),
            new Registered(name("later"), P),
            new Unregistered(name("later"), P));
  }

  @Test
  void a_quorum_listener_learns_of_the_last_loss_and_of_the_present_state() {
    for (int i = 0; i <= 1_000; i++) {
      boolean isHeld = i % 2 == 0;
      queue.executeOrMerge(isHeld, () -> seen.add(isHeld));
    }

    drain();

    assertThat(seen).containsExactly(false, true);
  }

  private void drain() {
    resume.complete(true);
    queue.flush(Duration.ofMinutes(1));
  }

  private static ProcessName name(String text) {
    return new ProcessName(text);
  }
}

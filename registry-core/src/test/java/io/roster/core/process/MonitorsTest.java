package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.Registration;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class MonitorsTest {

  private static final ExitReason BOOM = new ExitReason.Crashed("boom");

  @RegisterExtension final LocalNode node = new LocalNode();

  private Pid forever() {
    return node.system().spawn(ProcessContext::receive);
  }

  @Test
  void two_monitors_on_one_process_fire_twice() {
    node.inProcess(
        self -> {
          Pid other = forever();
          Ref first = self.monitor(other);
          Ref second = self.monitor(other);

          self.exit(other, BOOM);

          assertThat(List.of(self.receive(), self.receive()))
              .containsExactlyInAnyOrder(
                  new Signal.Down(first, other, BOOM), new Signal.Down(second, other, BOOM));
        });
  }

  @Test
  void a_monitor_of_a_dead_process_fires_at_once() {
    node.inProcess(
        self -> {
          Pid other = self.spawn(_ -> {});
          node.system().awaitExit(other, LocalNode.DEADLINE);

          Ref ref = self.monitor(other);

          assertThat(self.receive()).isEqualTo(new Signal.Down(ref, other, ExitReason.noProcess()));
        });
  }

  @Test
  void a_removed_monitor_does_not_fire() {
    node.inProcess(
        self -> {
          Pid other = forever();
          Ref ref = self.monitor(other);

          boolean active = self.demonitor(ref);
          self.exit(other, BOOM);

          assertThat(active).isTrue();
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void a_flush_removes_a_queued_down() {
    node.inProcess(
        self -> {
          Pid other = forever();
          Ref ref = self.monitor(other);
          self.exit(other, BOOM);
          self.send(self.pid(), "next");

          boolean active = self.demonitorAndFlush(ref);

          assertThat(active).isFalse();
          assertThat(self.receive()).isEqualTo("next");
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void a_flush_removes_a_down_that_a_receive_skipped() {
    node.inProcess(
        self -> {
          Pid other = forever();
          Ref ref = self.monitor(other);
          self.exit(other, BOOM);
          self.send(self.pid(), 1);
          self.receive(Integer.class);

          self.demonitorAndFlush(ref);

          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  /** Monitors and ends 200 processes, runs {@code between}, and flushes all but the fiftieth. */
  private Ref flushMany(ProcessContext self, Runnable between) {
    var refs = new ArrayList<Ref>();
    for (int i = 0; i < 200; i++) {
      Pid other = forever();
      refs.add(self.monitor(other));
      self.exit(other, BOOM);
      if (i == 0) {
        self.send(self.pid(), true);
      }
    }
    between.run();
    Ref kept = refs.remove(50);
    refs.reversed().forEach(self::demonitorAndFlush);
    return kept;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void flushes_in_a_long_mailbox_remove_only_their_downs(boolean areSkipped) {
    node.inProcess(
        self -> {
          Runnable skip =
              () -> {
                self.send(self.pid(), 1);
                self.receive(Integer.class);
              };
          Ref first = flushMany(self, areSkipped ? skip : () -> {});
          Ref second = flushMany(self, () -> {}); // these are behind the sweep

          for (Ref kept : List.of(first, second)) {
            assertThat(self.receive()).isEqualTo(true);
            assertThat(((Signal.Down) self.receive()).ref()).isEqualTo(kept);
          }
          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void flushes_in_the_long_mailbox_of_a_server_remove_only_their_downs() {
    var refs = new Probe<Ref>();
    node.system()
        .start(
            new GenServer<String, Boolean>() {
              @Override
              public Init<String> init(ProcessContext self) {
                refs.put(flushMany(self, () -> {}));
                return Init.ok("");
              }

              @Override
              public Next<String> handle(Boolean message, String state) {
                return Next.proceed(state);
              }

              @Override
              public Next<String> handleSignal(ServerSignal signal, String state) {
                refs.put(((ServerSignal.Down) signal).monitor());
                return Next.proceed(state);
              }
            });

    assertThat(refs.next()).isEqualTo(refs.next());
  }

  @Test
  void the_down_of_a_monitor_by_name_contains_the_name() {
    node.inProcess(
        self -> {
          Pid other = forever();
          var name = new ProcessName("worker");
          node.system().names().register(name, other);
          var named = new Named(name, node.system().node().name());

          Ref ref = self.monitor(named);
          self.exit(other, BOOM);

          assertThat(self.receive()).isEqualTo(new Signal.Down(ref, named, BOOM));
        });
  }

  @Test
  void a_monitor_by_name_stays_with_the_process_that_had_the_name() {
    node.inProcess(
        self -> {
          Pid other = forever();
          var name = new ProcessName("worker");
          node.system().names().register(name, other);
          self.monitor(new Named(name, node.system().node().name()));

          node.system().names().unregister(name, other);

          assertThat(self.receive(Duration.ZERO)).isEmpty();
        });
  }

  @Test
  void the_name_is_free_when_down_arrives() {
    node.inProcess(
        self -> {
          var name = new ProcessName("worker");
          for (int i = 0; i < 200; i++) {
            Pid other = forever();
            node.system().names().register(name, other);
            Ref ref = self.monitor(other);

            self.exit(other, BOOM);

            self.receive(m -> m instanceof Signal.Down down && down.ref().equals(ref));
            Pid next = forever();
            assertThat(node.system().names().register(name, next))
                .isEqualTo(new Registration.Registered(name, next));
            node.system().names().unregister(name, next);
          }
        });
  }

  @Test
  void a_monitor_of_an_unreachable_node_fires_at_once() {
    node.inProcess(
        self -> {
          var far = new Pid(new NodeId(new NodeName("b"), 1), 5);

          Ref ref = self.monitor(far);

          assertThat(self.receive())
              .isEqualTo(new Signal.Down(ref, far, new ExitReason.NoConnection(new NodeName("b"))));
        });
  }

  @Test
  void spawn_monitor_cannot_miss_the_exit() {
    node.inProcess(
        self -> {
          for (int i = 0; i < 500; i++) {
            var child = self.spawnMonitor(_ -> {});
            assertThat(self.receive())
                .isEqualTo(new Signal.Down(child.monitor(), child.pid(), ExitReason.normal()));
          }
        });
  }
}

package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.naming.NameRegistry;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.Probe;
import io.roster.core.support.TwoNodes;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class MovedMonitorsTest {

  private static final ExitReason BOOM = new ExitReason.Crashed("boom");
  private static final ProcessName NAME = new ProcessName("worker");

  @RegisterExtension final TwoNodes nodes = new TwoNodes();

  private final Map<ProcessName, Pid> owners = new ConcurrentHashMap<>();
  private final Via via = new Via(new Owners(owners), NAME);
  private final Named nameAtA = new Named(NAME, nodes.a().node().name());
  private final Probe<Object> seen = new Probe<>();

  private record Owners(Map<ProcessName, Pid> owners) implements NameRegistry {

    @Override
    public Registration register(ProcessName name, Pid pid) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean unregister(ProcessName name, Pid pid) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<Pid> whereis(ProcessName name) {
      return Optional.ofNullable(owners.get(name));
    }
  }

  private static Pid worker(ProcessSystem system) {
    return system.spawn(self -> self.receive(m -> "end".equals(m)));
  }

  private void move(Pid from, Pid to) {
    ProcessSystem there = nodes.a().isAlive(from) ? nodes.a() : nodes.b();
    there.exit(from, new ExitReason.Moved(to));
  }

  /** Starts a process on A that runs {@code first} and then records its messages. */
  private Pid watcher(Consumer<ProcessContext> first) {
    var ready = new Probe<Boolean>();
    Pid pid =
        nodes
            .a()
            .spawn(
                self -> {
                  first.accept(self);
                  ready.put(true);
                  while (true) {
                    seen.put(self.receive());
                  }
                });
    ready.next();
    return pid;
  }

  private Ref monitored(Function<ProcessContext, Ref> monitor) {
    var ref = new Probe<Ref>();
    watcher(self -> ref.put(monitor.apply(self)));
    return ref.next();
  }

  @ParameterizedTest(name = "begins on another node: {0}")
  @ValueSource(booleans = {false, true})
  void a_monitor_by_name_fires_once_after_several_moves(boolean far) {
    ProcessSystem first = far ? nodes.b() : nodes.a();
    ProcessSystem other = far ? nodes.a() : nodes.b();
    Pid one = worker(first);
    Pid two = worker(first);
    Pid three = worker(other);
    Pid four = worker(first);
    owners.put(NAME, one);
    var ref = new Probe<Ref>();
    Pid watcher = watcher(self -> ref.put(self.monitor(via)));

    move(one, two);
    move(two, three);
    move(three, four);
    first.exit(four, BOOM);
    nodes.a().send(watcher, "nothing more");

    assertThat(seen.next(2))
        .containsExactly(new Signal.Down(ref.next(), nameAtA, BOOM), "nothing more");
  }

  @ParameterizedTest(name = "on another node: {0}")
  @ValueSource(booleans = {false, true})
  void a_monitor_by_name_follows_a_move_but_a_monitor_by_pid_fires(boolean far) {
    ProcessSystem there = far ? nodes.b() : nodes.a();
    Pid one = worker(there);
    Pid two = worker(nodes.a());
    there.names().register(NAME, one);
    Destination named = new Named(NAME, there.node().name());
    Ref byName = monitored(self -> self.monitor(named));
    Ref byPid = monitored(self -> self.monitor(one));

    move(one, two);
    assertThat(seen.next()).isEqualTo(new Signal.Down(byPid, one, new ExitReason.Moved(two)));
    nodes.a().exit(two, BOOM);

    assertThat(seen.next()).isEqualTo(new Signal.Down(byName, named, BOOM));
  }

  @Test
  void a_monitor_created_after_a_move_finds_the_new_process() {
    Pid one = worker(nodes.b());
    Pid two = worker(nodes.a());
    owners.put(NAME, one);
    move(one, two);
    Ref ref = monitored(self -> self.monitor(via));

    nodes.a().exit(two, BOOM);

    assertThat(seen.next()).isEqualTo(new Signal.Down(ref, nameAtA, BOOM));
  }

  @Test
  void a_monitor_can_be_removed_after_a_move() {
    Pid one = worker(nodes.a());
    Pid two = worker(nodes.b());
    owners.put(NAME, one);
    watcher(
        self -> {
          Ref ref = self.monitor(via);
          move(one, two);
          seen.put(self.demonitor(ref));
          nodes.b().exit(two, BOOM);
          self.send(self.pid(), "nothing came before");
        });

    assertThat(seen.next(2)).containsExactly(true, "nothing came before");
  }

  @Test
  void a_monitor_of_an_unregistered_name_fires_immediately() {
    Ref ref = monitored(self -> self.monitor(via));

    assertThat(seen.next()).isEqualTo(new Signal.Down(ref, nameAtA, ExitReason.noProcess()));
  }

  @Test
  void a_monitor_fires_when_the_new_node_is_lost() {
    Pid one = worker(nodes.a());
    Pid two = worker(nodes.b());
    owners.put(NAME, one);
    Ref ref = monitored(self -> self.monitor(via));
    move(one, two);

    nodes.cut();

    var lost = new ExitReason.NoConnection(nodes.b().node().name());
    assertThat(seen.next()).isEqualTo(new Signal.Down(ref, nameAtA, lost));
  }
}

package io.roster.testkit.drill.internal.stress;

import static com.google.common.base.Preconditions.checkState;
import static io.roster.testkit.drill.internal.stress.StressCluster.PATIENCE;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.RestartStrategy;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.RosterNode;
import io.roster.testkit.drill.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The many processes that a {@link Burst} has in one node. Each method returns for how many it has
 * succeeded. Not thread-safe.
 */
final class Crowd {
  /** Their group, and the prefix of their names. */
  static final String NAME = "crowd";

  private static final Poll POLL = Poll.everyMillis(100);
  private static final int BATCH = 1_000;
  private static final Duration REST = Duration.ofSeconds(3);

  private final RosterNode node;
  private final List<Pid> processes = new ArrayList<>();

  Crowd(RosterNode node) {
    this.node = node;
  }

  private Pid spawn() {
    processes.add(StressModule.spawn(node));
    return processes.getLast();
  }

  int fetch(int calls, int bytes, String name) throws InterruptedException {
    var server = node.names().<StressServer.Message>ref(name);
    Function<ReplyTo<byte[]>, StressServer.Message> request =
        reply -> new StressServer.Fetch(bytes, reply);
    return Tally.atOnce(calls, () -> server.call(request, PATIENCE).orElseThrow()).served();
  }

  int join(int count) {
    for (int i = 0; i < count; i++) {
      var _ = node.groups().join(NAME, spawn());
    }
    return node.groups().localMembers(NAME).size();
  }

  /** Each process also gets its own group and topic. */
  int scatter(int count) {
    int joined = join(count);
    for (int i = 0; i < count; i++) {
      var _ = node.groups().join(NAME + i, processes.get(i));
      var _ = node.topics().subscribe(NAME + i, processes.get(i));
    }
    return joined;
  }

  int register(int count) {
    var names = IntStream.range(0, count).mapToObj(i -> new ProcessName(NAME + i)).toList();
    return (int)
        Lists.partition(names, BATCH).stream()
            .flatMap(it -> node.names().registerAll(Maps.toMap(it, _ -> spawn())).values().stream())
            .filter(Registration.Registered.class::isInstance)
            .count();
  }

  /** Monitors the members on another node, and stops them with long reasons. */
  int stop(int count, int chars) throws InterruptedException {
    checkState(POLL.until(PATIENCE, () -> node.groups().members(NAME).size() == count));
    var members = node.groups().members(NAME);
    var told = new AtomicInteger();
    Pid watcher =
        node.system()
            .spawn(
                self -> {
                  members.forEach(self::monitor);
                  members.forEach(pid -> self.send(pid, new StressServer.Stop(chars)));
                  for (int i = 0; i < count; i++) {
                    if (self.receive(Signal.Down.class).reason() instanceof ExitReason.Shutdown) {
                      told.incrementAndGet();
                    }
                  }
                });
    processes.add(watcher);
    var _ = node.system().awaitExit(watcher, PATIENCE);
    return told.get();
  }

  /** The children wait for a name that has an owner. */
  int standBy(int count, String name) throws InterruptedException {
    var child = ChildSpec.of("child", StressServer::new).named(node.names().via(name)).standingBy();
    var children = IntStream.range(0, count).mapToObj(i -> child.withId("child" + i)).toList();
    Pid supervisor =
        node.system()
            .start(Supervisor.of(RestartStrategy.ONE_FOR_ONE, children))
            .pid()
            .orElseThrow();
    processes.add(supervisor);
    Thread.sleep(REST);
    return node.system().isAlive(supervisor) ? count : 0;
  }

  int disperse() {
    int count = processes.size();
    processes.forEach(pid -> node.system().exit(pid, ExitReason.killed()));
    processes.clear();
    return count;
  }

  /** Waits until this node shows no name and no member of any node's crowd. */
  int forget() throws InterruptedException {
    checkState(
        POLL.until(
            PATIENCE, () -> node.names().count(NAME) == 0 && node.groups().members(NAME).isEmpty()),
        "processes that have exited still have names or a group");
    return 0;
  }
}

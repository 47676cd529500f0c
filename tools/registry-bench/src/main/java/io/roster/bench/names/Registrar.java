package io.roster.bench.names;

import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import io.roster.bench.load.Polling;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers and awaits names on one node, and counts the registrations that fail. */
final class Registrar {

  private static final Logger LOG = LoggerFactory.getLogger(Registrar.class);
  private static final int LOGGED_MAX = 10;
  private static final Duration FILL_MAX = Duration.ofMinutes(8);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(10);

  final ProcessSystem system;
  final GlobalNames names;
  private final AtomicLong failed = new AtomicLong();

  Registrar(RosterNode node) {
    system = node.system();
    names = node.names();
  }

  /** The failures since the last call. */
  long takeFailed() {
    return failed.getAndSet(0);
  }

  /** Whether {@code outcome} is a success. Counts it otherwise. */
  boolean check(Registration outcome) {
    return outcome instanceof Registration.Registered || fail(outcome);
  }

  /** Counts a failure and returns false. */
  boolean fail(Object what) {
    if (failed.incrementAndGet() <= LOGGED_MAX) {
      LOG.warn("failed: {}", what);
    }
    return false;
  }

  /** Returns false if the name is taken, and throws on any other failure. */
  boolean compete(String name, Pid pid) {
    return switch (names.register(name, pid)) {
      case Registration.Registered _ -> true;
      case Registration.AlreadyRegistered _ -> false;
      case Registration other ->
          throw new IllegalStateException("expected an owner, got: " + other);
    };
  }

  boolean registerAndUnregister(String text, Pid pid) {
    var name = new ProcessName(text);
    return check(names.register(name, pid))
        && (names.unregister(name, pid) || fail("the release of " + name));
  }

  /** One process registers and unregisters. Returns the pairs per second. */
  double single(Duration time) throws InterruptedException {
    var rate = new double[1];
    Harness.run(
        system,
        self -> rate[0] = NameRounds.single(time, name -> registerAndUnregister(name, self.pid())));
    return rate[0];
  }

  /** Each process registers names for itself. They exit when the rate has been taken. */
  double many(Duration time) throws Exception {
    var round = new NameRounds.Many(time);
    var measured = new CountDownLatch(1);
    List<Pid> callers =
        IntStream.range(0, NameRounds.PROCESSES)
            .mapToObj(
                caller ->
                    system.spawn(
                        self -> {
                          round.run(caller, name -> check(names.register(name, self.pid())));
                          measured.await();
                        }))
            .toList();
    double rate = round.awaitRate();
    measured.countDown();
    awaitReleased(callers);
    return rate;
  }

  List<Pid> idle(int count) {
    return Stream.generate(() -> Harness.idle(system)).limit(count).toList();
  }

  void stop(List<Pid> processes) throws Exception {
    processes.forEach(pid -> system.exit(pid, ExitReason.shutdown()));
    awaitReleased(processes);
  }

  /** No call waits for a release to reach the store, but later registrations queue behind it. */
  private void awaitReleased(List<Pid> processes) throws Exception {
    awaitExits(processes);
    var barrier = NameRange.of("end-" + system.node().name() + "-", NameRounds.PROCESSES);
    Pid owner = Harness.idle(system);
    registerPatiently(barrier, List.of(owner), _ -> false);
    system.exit(owner, ExitReason.shutdown());
    awaitExits(List.of(owner));
  }

  void awaitExits(List<Pid> processes) throws Exception {
    var _ = Polling.awaitEach("exits", processes.size(), i -> !system.isAlive(processes.get(i)));
  }

  /** Registers the names for the owners in turn. A failure is counted and repeated. */
  void fill(NameRange range, List<Pid> owners) throws InterruptedException {
    registerPatiently(range, owners, _ -> true);
  }

  /** Repeats each registration until it succeeds, with up to 1,000 in progress. */
  void registerPatiently(NameRange range, List<Pid> owners, Predicate<Registration> isFailure)
      throws InterruptedException {
    var next = new AtomicInteger();
    ProcessBody caller =
        _ -> {
          for (int i = next.getAndIncrement(); i < range.size(); i = next.getAndIncrement()) {
            insist(range.get(i), owners.get(i % owners.size()), isFailure);
          }
        };
    int callers = Math.min(NameRounds.PROCESSES, range.size());
    Harness.runAll(system, Stream.generate(() -> caller).limit(callers).toList(), FILL_MAX);
  }

  private void insist(ProcessName name, Pid owner, Predicate<Registration> isFailure)
      throws InterruptedException {
    long deadline = System.nanoTime() + Harness.TIMEOUT.toNanos();
    for (var outcome = names.register(name, owner);
        !(outcome instanceof Registration.Registered);
        outcome = names.register(name, owner)) {
      if (System.nanoTime() - deadline > 0 || outcome instanceof Registration.NotAlive) {
        throw new IllegalStateException("expected a registration, got: " + outcome);
      }
      if (isFailure.test(outcome)) {
        var _ = fail(outcome);
      }
      Thread.sleep(RETRY_PAUSE);
    }
  }

  /** Waits until the lookup of each name has been as expected. */
  void await(String what, NameRange range, Predicate<Optional<Pid>> expected) throws Exception {
    var _ = Polling.awaitEach(what, range.size(), i -> expected.test(names.whereis(range.get(i))));
  }
}

package io.roster.core.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.PendingStart;
import io.roster.core.process.StartResult;
import io.roster.core.signal.ExitReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cost of a child does not depend on its siblings. Counts messages and scans, not time. */
@Timeout(60)
class ManyChildrenTest extends SupervisorCase {

  private static final int MANY = 20_000;

  /** Adds a child that never finishes its start. Each scan asks for the outcome of that start. */
  private AtomicInteger countScans(Pid idleSupervisor) {
    var scans = new AtomicInteger();
    var child = new Child(worker("counter"));
    child.startFailed(new EndlessStart(scans));
    ((Supervision) node.system().state(idleSupervisor, LONG).orElseThrow()).children().add(child);
    return scans;
  }

  /** The number of messages handled, including all sent before this call. */
  private long taken(Pid supervisor) {
    assertThat(node.system().state(supervisor, LONG)).isPresent();
    return node.system().info(supervisor).orElseThrow().handled();
  }

  /** A child that exits while it still publishes its start sends its supervisor another message. */
  private void awaitPublished(Pid child) {
    assertThat(node.system().state(child, LONG)).isPresent();
  }

  private List<ChildSpec> workers(int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> worker("w" + i).withRestart(Restart.TRANSIENT))
        .toList();
  }

  @Test
  void finding_a_child_does_not_scan_siblings() {
    SupervisorRef supervisor = node.system().start(Supervisor.oneForOne(worker("wanted")));
    AtomicInteger scans = countScans(supervisor.pid().orElseThrow());

    assertThat(supervisor.child("wanted").flatMap(ChildInfo::pid)).isPresent();
    assertThat(supervisor.child("other")).isEmpty();

    assertThat(scans).hasValue(0);
  }

  @ParameterizedTest(name = "dynamic: {0}, of {1}")
  @CsvSource({"false, 10", "false, 1000", "true, 10", "true, 1000"})
  void start_and_exit_do_not_scan_siblings(boolean dynamic, int count) {
    EitherSupervisor supervisor = start(dynamic);
    AtomicInteger scans = countScans(supervisor.pid());
    long before = taken(supervisor.pid());

    List<Pid> started =
        workers(count).stream().map(each -> supervisor.startChild(each).orElseThrow()).toList();
    started.forEach(this::awaitPublished);
    long afterStart = taken(supervisor.pid());
    started.forEach(each -> node.system().exit(each, ExitReason.shutdown()));
    long afterEnd = taken(supervisor.pid());

    // Each difference includes the query itself.
    assertThat(afterStart - before - 1).as("a request each").isEqualTo(count);
    assertThat(afterEnd - afterStart - 1).as("link and watch each").isEqualTo(2L * count);
    assertThat(scans).hasValue(0);
  }

  @ParameterizedTest(name = "dynamic: {0}, of {1}")
  @CsvSource({"false, 10", "false, 1000", "true, 10", "true, 1000"})
  void terminate_does_not_scan_siblings(boolean dynamic, int count) {
    EitherSupervisor supervisor = start(dynamic);
    workers(count).forEach(supervisor::startChild);
    List<ChildInfo> started = supervisor.children();
    started.forEach(child -> awaitPublished(child.pid().orElseThrow()));
    AtomicInteger scans = countScans(supervisor.pid());
    long before = taken(supervisor.pid());

    assertThat(started.stream().map(supervisor.terminate())).containsOnly(new ChildResult.Done());

    assertThat(taken(supervisor.pid()) - before - 1)
        .as("request, link and watch each")
        .isEqualTo(3L * count);
    assertThat(scans).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {10, 1_000})
  void a_tree_is_walked_once_when_it_stops(int count) {
    SupervisorRef supervisor = start(Supervisor.of(RestartStrategy.ONE_FOR_ONE, workers(count)));
    AtomicInteger scans = countScans(supervisor.pid().orElseThrow());

    assertThat(supervisor.stop(LONG)).contains(ExitReason.normal());

    assertThat(scans).hasValue(1);
  }

  @Test
  void many_children_start_and_stop() {
    SupervisorRef supervisor = start(Supervisor.of(RestartStrategy.ONE_FOR_ONE, workers(MANY)));

    assertThat(supervisor.counts().active()).isEqualTo(MANY);
    assertThat(supervisor.stop(LONG)).contains(ExitReason.normal());
  }

  private record EndlessStart(AtomicInteger queries) implements PendingStart<Pid> {

    @Override
    public Optional<StartResult<Pid>> outcome() {
      queries.incrementAndGet();
      return Optional.empty();
    }

    @Override
    public Pid pid() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void whenDone(Consumer<StartResult<Pid>> action) {
      throw new UnsupportedOperationException();
    }

    @Override
    public <T> PendingStart<T> map(Function<Pid, T> mapper) {
      throw new UnsupportedOperationException();
    }

    @Override
    public StartResult<Pid> await() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Optional<StartResult<Pid>> await(Duration timeout) {
      throw new UnsupportedOperationException();
    }
  }
}

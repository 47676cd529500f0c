package io.roster.node.raftregistry.internal;

import static io.roster.net.membership.MemberState.ALIVE;
import static io.roster.net.membership.MemberState.DEAD;
import static io.roster.net.membership.MemberState.LEFT;
import static io.roster.net.wire.ClusterFeature.NEWEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Scheduler;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.ProtocolVersions;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.log.internal.LogStatus.Role;
import io.roster.node.log.internal.LogStatuses;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RaiseVersion;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogVersionTest {

  private static final NodeName VOTER = new NodeName("a");

  private final List<Member> members = new ArrayList<>(List.of(member("a", ALIVE, NEWEST)));
  private final List<RegistryCommand> proposed = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final SilentLog log = new SilentLog();
  private final LogVersion version = new LogVersion(log, log);
  private LogStatus status = status(Role.VOTING, false);

  @ParameterizedTest
  @CsvSource({
    "ALIVE, '', true",
    "SUSPECT, '', true",
    "ALIVE, old, true",
    "DEAD, '', true",
    "DEAD, old, false",
    "LEFT, '', false"
  })
  void an_older_member_is_an_obstacle_until_it_has_left_or_is_gone(
      MemberState state, String gone, boolean isObstacle) {
    members.add(member("old", state, NEWEST - 1));

    Optional<String> obstacle = LogVersion.obstacle(status, members, List.of(gone));

    assertThat(obstacle.orElse("").contains("an older one on [old]")).isEqualTo(isObstacle);
    assertThat(obstacle.isPresent()).isEqualTo(isObstacle);
  }

  @Test
  void a_voter_that_is_missing_is_an_obstacle_even_if_it_is_gone() {
    assertThat(LogVersion.obstacle(status(Role.JOINING, true), members, List.of())).isPresent();
    assertThat(LogVersion.obstacle(status, List.of(member("a", DEAD, NEWEST)), List.of("a")))
        .hasValueSatisfying(it -> assertThat(it).contains("no vote of [a]"));
  }

  @Test
  void a_new_log_is_raised_when_its_last_voter_votes() {
    status = status(Role.ABSENT, false);
    moveToLog();
    runTimers();
    assertThat(proposed).isEmpty();

    status = status(Role.VOTING, true);
    runTimers();
    assertThat(proposed).containsExactly(new RaiseVersion(NEWEST));
  }

  @Test
  void a_raise_that_timed_out_is_repeated_until_the_log_has_it() {
    moveToLog();
    runTimers();
    assertThat(proposed).hasSize(2);

    version.set(NEWEST);
    runTimers();
    assertThat(proposed).hasSize(2);
    assertThat(timers).isEmpty();
  }

  @Test
  void a_log_that_was_in_use_waits_for_the_operator() {
    status = status(Role.VOTING, true);

    moveToLog();

    assertThat(proposed).isEmpty();
    assertThat(timers).isEmpty();
  }

  @Test
  void a_new_log_waits_for_the_operator_if_an_older_node_was_a_member() {
    members.add(member("old", LEFT, NEWEST - 1));

    moveToLog();

    assertThat(proposed).isEmpty();
    assertThat(timers).isEmpty();
  }

  private void moveToLog() {
    version.statusChanged(status);
    version.raiseIfNew(() -> members);
  }

  private void runTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  private static LogStatus status(Role role, boolean isUsed) {
    var seat = new LogStatus.Seat(VOTER, role, 0, "", false, false, 0);
    return LogStatuses.of(
        Optional.of(VOTER), List.of(seat), Map.of(VOTER, isUsed), Optional.empty(), false);
  }

  private static Member member(String name, MemberState state, int version) {
    return new Member(
        new NodeId(new NodeName(name), 1),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
        state,
        0,
        NodeMetadata.PLAIN.withProtocols(new ProtocolVersions(2, version)));
  }

  /** A log whose commands all time out at once, with its thread. */
  private final class SilentLog implements ReplicatedLog, Scheduler {
    @Override
    public void propose(ByteString command, Duration timeout, Consumer<LogOutcome> then) {
      proposed.add(RegistryFormat.COMMANDS.decodeLogged(command));
      then.accept(new LogOutcome.Unknown("no leader"));
    }

    @Override
    public void barrier(Duration timeout, Consumer<LogOutcome> then) {
      throw new UnsupportedOperationException();
    }

    @Override
    public LogStatus status() {
      return status;
    }

    @Override
    public void execute(Runnable task) {
      task.run();
    }

    @Override
    public Scheduled after(Duration delay, Runnable task) {
      timers.add(task);
      return () -> timers.remove(task);
    }

    @Override
    public long nowNanos() {
      return 0;
    }
  }
}

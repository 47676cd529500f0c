package io.roster.node.raftregistry.internal;

import static io.roster.node.raftregistry.internal.EngineRig.OTHER;
import static io.roster.node.raftregistry.internal.EngineRig.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesEffect.Publish;
import io.roster.node.names.internal.engine.PacedTasks;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Exit;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Many names end with one change. The tests count the reports before the thread's next task. */
class PacedReportsTest {
  private static final int PER_STEP = ShownNames.REPORTS_PER_STEP;

  private static final List<ProcessName> NAMES =
      IntStream.range(0, 4 * PER_STEP).mapToObj(i -> new ProcessName("n" + (10_000 + i))).toList();
  private static final int LEASES = 8;
  private static final Pid LOCAL = new Pid(SELF, 1);
  private static final Pid REMOTE = new Pid(OTHER, 1);

  @AutoClose private final ProcessSystem system = ProcessSystem.builder(SELF).build();
  private final EngineRig rig = new EngineRig(system);

  enum End {
    LOCAL_PROCESS,
    REMOTE_PROCESS,
    CRASHED_NODE,
    TENURE,
    LEASES
  }

  private void register(ProcessName name, Pid pid) {
    rig.apply(pid.node(), new Register(name, pid, Map.of(), IfTaken.FAIL, Optional.empty(), 0));
  }

  private void leaseAll() {
    for (int i = 0; i < LEASES; i++) {
      var home = new Pid(OTHER, 100 + i);
      rig.apply(OTHER, new OpenLease(new LeaseKey(1, i), 1, LeaseOrigin.UNKNOWN, home));
    }
    for (int i = 0; i < NAMES.size(); i++) {
      var key = new LeaseKey(1, i * LEASES / NAMES.size());
      rig.apply(OTHER, new Take(key, NAMES.get(i), Map.of(), 1, false, Take.NO_WAIT, 0));
    }
  }

  private void registerAndEnd(End end) {
    if (end == End.LEASES) {
      leaseAll();
    } else {
      NAMES.forEach(it -> register(it, end == End.LOCAL_PROCESS ? LOCAL : REMOTE));
    }
    rig.effects.clear();
    switch (end) {
      case LOCAL_PROCESS -> {
        rig.names.exited(LOCAL);
        rig.commit();
      }
      case REMOTE_PROCESS -> rig.apply(OTHER, new Exit(REMOTE));
      case CRASHED_NODE -> {
        rig.shown.hide(OTHER);
        endTenure();
      }
      case TENURE -> endTenure();
      case LEASES -> {
        for (int i = 0; i < LEASES; i++) {
          rig.apply(OTHER, new EndLease(new LeaseKey(1, i), EndCause.CLOSED, "", Optional.empty()));
        }
      }
    }
  }

  private void endTenure() {
    rig.apply(SELF, new EndTenure(OTHER, rig.parts.data().tenure(OTHER).orElseThrow().number()));
  }

  private List<ProcessName> published() {
    return rig.effects(Publish.class).stream().map(Publish::name).toList();
  }

  /** What listeners have learned of the name: each owner, or empty for a release. */
  private List<Optional<Pid>> ownersOf(ProcessName name) {
    return rig.effects(Publish.class).stream()
        .filter(it -> it.name().equals(name))
        .map(it -> it.now().map(Claim::owner))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void lookups_miss_all_names_at_once_and_other_tasks_pass_between_the_reports(End end) {
    registerAndEnd(end);
    assertThat(rig.table.count("n")).isZero();
    assertThat(published().size()).isEqualTo(PER_STEP);

    var seen = new ArrayList<Integer>();
    rig.execute(() -> seen.add(published().size()));
    rig.pass(Duration.ZERO);

    assertThat(seen).containsExactly(2 * PER_STEP);
    assertThat(published()).isEqualTo(NAMES);
  }

  @ParameterizedTest
  @EnumSource
  void an_ended_name_is_free_and_its_release_is_reported_before_its_next_owner(End end) {
    var next = new Pid(SELF, 2);
    registerAndEnd(end);

    register(NAMES.getLast(), next);
    rig.pass(Duration.ZERO);

    assertThat(ownersOf(NAMES.getLast())).containsExactly(Optional.empty(), Optional.of(next));
  }

  @ParameterizedTest
  @EnumSource(names = {"TENURE", "LEASES"})
  void a_late_report_has_the_reason_of_its_end(End end) {
    registerAndEnd(end);

    register(new ProcessName("other"), LOCAL);
    rig.pass(Duration.ZERO);

    assertThat(rig.effects(NamesEffect.Ended.class).stream().map(NamesEffect.Ended::cause))
        .hasSize(NAMES.size())
        .containsOnly(end == End.TENURE ? OwnerEnd.UNREACHABLE : OwnerEnd.LEASE_CLOSED);
  }

  @Test
  void a_name_that_returns_before_its_report_ends_and_then_returns() {
    NAMES.forEach(it -> register(it, REMOTE));
    rig.effects.clear();

    rig.shown.hide(OTHER);
    rig.shown.show(OTHER);
    rig.pass(Duration.ZERO);

    assertThat(ownersOf(NAMES.getLast())).containsExactly(Optional.empty(), Optional.of(REMOTE));
  }

  @Test
  void the_release_of_a_lock_is_reported_first() {
    var lock = new ProcessName(Claim.LOCK_PREFIX + "l");
    var holder = new Pid(OTHER, 2);
    register(lock, holder);
    registerAndEnd(End.REMOTE_PROCESS);

    rig.apply(OTHER, new Exit(holder));
    rig.pass(Duration.ZERO);

    assertThat(published().indexOf(lock)).isEqualTo(PER_STEP);
  }

  @Test
  void reports_beyond_the_limit_do_not_wait() {
    var reports = new PacedTasks(rig, PER_STEP, 10);
    var done = new ArrayList<ProcessName>();

    NAMES.forEach(it -> reports.add(it, () -> done.add(it)));
    assertThat(done.size()).isEqualTo(NAMES.size() - 10);

    rig.pass(Duration.ZERO);
    assertThat(done.stream().sorted().toList()).isEqualTo(NAMES);
  }
}

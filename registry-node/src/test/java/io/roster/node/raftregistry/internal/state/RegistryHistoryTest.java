package io.roster.node.raftregistry.internal.state;

import static io.roster.node.raftregistry.internal.state.StateRig.A;
import static io.roster.node.raftregistry.internal.state.StateRig.B;
import static io.roster.node.raftregistry.internal.state.StateRig.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Drop;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Exit;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.MoveLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Take;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Unregister;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Ended;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares the state with a plain model, through random commands, repeats and snapshots. */
class RegistryHistoryTest {

  private static final int TTL = 20;

  private final StateRig rig = new StateRig(Optional.empty());
  private final Random random = new Random(0);
  private final Map<ProcessName, Holding> model = new HashMap<>();
  private final Map<LeaseKey, Long> deadlines = new HashMap<>();
  private final Set<Object> losers = new HashSet<>();
  private final List<LeaseKey> keys = new ArrayList<>();
  private final Map<ProcessName, Claim> lastShown = new HashMap<>();
  private long lastToken;

  /** The owner is a pid or the key of a lease. */
  private record Holding(Object owner, long token, Map<String, String> metadata) {}

  static IntStream seeds() {
    return IntStream.range(0, Integer.getInteger("sim.seeds", 5));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void a_name_has_one_owner_and_its_tokens_grow_whatever_the_clocks_do(int seed) {
    random.setSeed(seed);
    var lagging =
        new RegistryData(
            new ClaimTable(2, ProtocolLimits.USUAL),
            new RegistryData.Observer() {
              @Override
              public void nameChanged(
                  ProcessName name,
                  ClaimRow.@Nullable Packed before,
                  ClaimRow.@Nullable Packed now) {
                assertThat(now).isEqualTo(rig.view.row(name)).isNotEqualTo(before);
              }
            });
    open();
    for (int i = 0; i < 600; i++) {
      var before = rig.snapshot();
      var frozen = rig.state.frozen();
      step();
      assertThat(ImmutableList.copyOf(frozen)).isEqualTo(before);
      check();
      if (random.nextInt(20) == 0) {
        rig.restartTwin();
        lagging.restore(rig.snapshot());
        assertThat(ImmutableList.copyOf(lagging.facts()))
            .isEqualTo(ImmutableList.copyOf(rig.view.facts()));
      }
    }
  }

  private void step() {
    var name =
        new ProcessName((random.nextBoolean() ? "$lock/" : "") + "abü€".charAt(random.nextInt(4)));
    var pid = new Pid(random.nextBoolean() ? A : B, 1 + random.nextInt(3));
    LeaseKey key = keys.get(Math.max(0, keys.size() - 1 - random.nextInt(4)));
    Map<String, String> metadata = Map.of("v", "" + random.nextInt(2), "", "");
    long time = random.nextLong(1L << 40);
    Holding held = model.get(name);
    switch (random.nextInt(14)) {
      case 0, 1, 2 ->
          register(
              new Register(
                  name,
                  pid,
                  metadata,
                  List.of(IfTaken.values()).get(random.nextInt(5)),
                  Optional.of(held != null && random.nextBoolean() ? pidOf(held) : new Pid(A, 9)),
                  time));
      case 3, 4, 5 -> take(new Take(key, name, metadata, 0, false, Take.NO_WAIT, time));
      case 6 -> {
        run(new Unregister(name, pid));
        run(new Drop(key, name, 0));
        model.computeIfPresent(
            name, (_, it) -> it.owner.equals(pid) || it.owner.equals(key) ? null : it);
      }
      case 7 -> {
        run(new Exit(pid));
        model.values().removeIf(it -> it.owner.equals(pid));
      }
      case 8 -> {
        rig.run(pid.node(), new BeginTenure(time));
        model
            .values()
            .removeIf(it -> it.owner instanceof Pid owner && owner.node().equals(pid.node()));
      }
      case 9 -> open();
      case 10 -> {
        deadlines.computeIfPresent(
            key, (_, _) -> losers.contains(key) ? null : rig.nowNanos + TTL * SECOND);
        assertThat(rig.renew(key)).isEqualTo(deadlines.containsKey(key));
      }
      case 11 ->
          rig.view
              .lease(key)
              .ifPresent(it -> run(new MoveLease(key, it.pid(), rig.pid(pid.node()))));
      case 12 -> {
        run(new EndLease(key, EndCause.CLOSED, "closed", Optional.empty()));
        deadlines.remove(key);
      }
      default -> rig.pass(random.nextInt(TTL / 2) * SECOND);
    }
    deadlines.values().removeIf(it -> it <= rig.nowNanos);
    model
        .values()
        .removeIf(it -> it.owner instanceof LeaseKey lease && !deadlines.containsKey(lease));
  }

  /** Sometimes the first reply is lost, and the command is repeated. */
  private RegistryDecision run(RegistryCommand command) {
    RegistryDecision first = rig.run(command);
    return random.nextInt(4) == 0 ? rig.run(command) : first;
  }

  private void open() {
    keys.add(rig.open(TTL));
    deadlines.put(keys.getLast(), rig.nowNanos + TTL * SECOND);
  }

  private void register(Register it) {
    Holding held = model.get(it.name());
    boolean isTransfer = it.ifTaken() == IfTaken.TRANSFER;
    RegistryDecision decision = run(it);
    if (held == null && (isTransfer || it.ifTaken() == IfTaken.UPDATE)) {
      assertThat(decision).isInstanceOf(Refused.class);
    } else if (held == null) {
      granted(it.name(), it.pid(), it.metadata(), decision);
    } else if (held.owner.equals(it.pid())) {
      kept(
          it.name(),
          held,
          it.ifTaken() == IfTaken.UPDATE ? it.metadata() : held.metadata,
          decision);
    } else if (it.ifTaken() == IfTaken.REPLACE
        || (isTransfer && it.from().orElseThrow().equals(pidOf(held)))) {
      losers.add(held.owner);
      granted(it.name(), it.pid(), isTransfer ? held.metadata : it.metadata(), decision);
    } else {
      assertThat(((Taken) decision).owner()).isEqualTo(pidOf(held));
    }
  }

  private void take(Take it) {
    Holding held = model.get(it.name());
    RegistryDecision decision = run(it);
    if (!deadlines.containsKey(it.key())) {
      assertThat(decision).isInstanceOf(Ended.class);
    } else if (held == null) {
      granted(it.name(), it.key(), it.metadata(), decision);
    } else if (held.owner.equals(it.key())) {
      kept(it.name(), held, it.metadata(), decision);
    } else {
      assertThat(((Taken) decision).owner()).isEqualTo(pidOf(held));
    }
  }

  private void granted(
      ProcessName name, Object owner, Map<String, String> metadata, RegistryDecision decision) {
    long token = ((Granted) decision).token();
    assertThat(token).isGreaterThan(lastToken);
    lastToken = token;
    model.put(name, new Holding(owner, token, metadata));
  }

  private void kept(
      ProcessName name, Holding held, Map<String, String> metadata, RegistryDecision decision) {
    assertThat(decision).isEqualTo(new Granted(held.token));
    model.put(name, new Holding(held.owner, held.token, metadata));
  }

  private Pid pidOf(Holding held) {
    return held.owner instanceof LeaseKey key
        ? rig.view.lease(key).orElseThrow().pid()
        : (Pid) held.owner;
  }

  private void check() {
    assertThat(rig.table.rows()).hasSize(model.size());
    assertThat(rig.view.leases().count()).isEqualTo(deadlines.size());
    model.forEach(
        (name, held) -> {
          Claim claim = rig.table.claim(name.value()).orElseThrow();
          assertThat(new Holding(claim.owner(), rig.table.tokenOf(claim), claim.metadata()))
              .isEqualTo(new Holding(pidOf(held), held.token, held.metadata));
          Claim before = lastShown.put(name, claim);
          if (before != null && !before.owner().equals(claim.owner())) {
            assertThat(claim.epoch()).isGreaterThan(before.epoch());
          }
        });
  }
}

package io.roster.node.raftregistry.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.node.common.internal.ProtocolLimits;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.OpenLease;
import io.roster.node.raftregistry.internal.format.RegistryCommand.RenewLeases;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Renewed;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** A state with a view, and a twin that starts from a snapshot and must give the same bytes. */
final class StateRig {

  static final NodeId A = new NodeId(new NodeName("a"), 1);
  static final NodeId B = new NodeId(new NodeName("b"), 2);
  static final long SECOND = 1_000_000_000L;

  final RegistryState state;
  final ClaimTable table = new ClaimTable(1, ProtocolLimits.USUAL);
  final RegistryData view = new RegistryData(table, new RegistryData.Observer() {});
  long nowNanos;
  private RegistryState twin = new RegistryState(Optional.empty());
  private long serial = 1_000;

  StateRig(Optional<Duration> longestLease) {
    state = new RegistryState(longestLease);
    found(false);
    run(B, new BeginTenure(0));
  }

  void found(boolean isAgain) {
    state.founded(isAgain);
    restartTwin();
    view.restore(snapshot());
    run(A, new BeginTenure(0));
  }

  void restartTwin() {
    twin = new RegistryState(Optional.empty());
    twin.restore(snapshot());
    assertThat(ImmutableList.copyOf(twin.frozen())).isEqualTo(snapshot());
  }

  RegistryDecision run(RegistryCommand command) {
    return run(A, command);
  }

  RegistryDecision run(NodeId proposer, RegistryCommand command) {
    ByteString bytes = RegistryFormat.COMMANDS.encode(command);
    return RegistryFormat.DECISIONS.decodeLogged(
        onBoth((it, changes) -> it.apply(proposer, bytes, changes)));
  }

  void pass(long nanos) {
    nowNanos += nanos;
    onBoth(
        (it, changes) -> {
          it.advance(nowNanos, changes);
          return it.dueNanos();
        });
  }

  private <T> T onBoth(BiFunction<RegistryState, Consumer<ByteString>, T> step) {
    var changes = new ArrayList<ByteString>();
    var ofTwin = new ArrayList<ByteString>();
    T result = step.apply(state, changes::add);
    assertThat(step.apply(twin, ofTwin::add)).isEqualTo(result);
    assertThat(ofTwin).isEqualTo(changes);
    changes.forEach(it -> view.apply(RegistryFormat.CHANGES.decodeLogged(it)));
    return result;
  }

  Pid pid(NodeId node) {
    return new Pid(node, ++serial);
  }

  LeaseKey open(int seconds) {
    Pid pid = pid(A);
    var key = new LeaseKey(serial, serial);
    assertThat(run(new OpenLease(key, seconds * SECOND, LeaseOrigin.UNKNOWN, pid)))
        .isEqualTo(new Done());
    return key;
  }

  boolean renew(LeaseKey key) {
    return run(new RenewLeases(List.of(key))) instanceof Renewed it && it.ended().isEmpty();
  }

  List<ByteString> snapshot() {
    return ImmutableList.copyOf(state.frozen());
  }
}

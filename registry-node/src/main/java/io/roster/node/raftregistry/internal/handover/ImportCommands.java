package io.roster.node.raftregistry.internal.handover;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.leases.internal.message.FrozenLease;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns what a node had in the default mode into commands. The table no longer changes. */
record ImportCommands(
    NodeId self, ClaimTable table, LeasesSwitch.Remains leases, Predicate<Claim> isTakenOverLate) {
  /** Keeps a command within its limit, also with the largest metadata. */
  static final int PIECE_NAMES = 32;

  /** Those of local processes, including the ones that lose. */
  Stream<Claim> ownClaims() {
    return Streams.stream(table.sortedRows())
        .<Claim>mapMulti((row, out) -> row.claimOf(self).ifPresent(out))
        .filter(it -> !leases.processes().contains(it.owner()));
  }

  Iterator<RegistryCommand> claims() {
    Iterator<NameSetTo> names =
        ownClaims()
            .filter(this::isForImport)
            .map(
                it ->
                    new NameSetTo(
                        it.name(),
                        it.owner(),
                        it.epoch(),
                        it.since(),
                        0,
                        it.replaces(),
                        it.metadata(),
                        it.id().number()))
            .iterator();
    return Iterators.transform(
        Iterators.partition(names, PIECE_NAMES), RegistryCommand.ImportNames::new);
  }

  /** A successor counts even if it has exited since, or the claim that it replaced would return. */
  private boolean isForImport(Claim own) {
    Pid owner = own.replaces().isPresent() ? rowOf(own).owner() : table.owner(own.name().value());
    return own.owner().equals(owner) && !isTakenOverLate.test(own);
  }

  private ClaimRow rowOf(Claim own) {
    return requireNonNull(table.row(own.name().value()));
  }

  /** The claim that this one has lost a conflict to, given the log's row after all imports. */
  Optional<Claim> winnerOver(Claim own, @Nullable ClaimRow logged) {
    Stream<Claim> rivals =
        logged == null && isForImport(own)
            ? rowOf(own).claims().stream() // one of them has kept it out of the log, and then ended
            : requireNonNullElse(logged, rowOf(own)).winner().stream();
    return rivals.filter(it -> !it.owner().equals(own.owner()) && !it.isSuccessorOf(own)).findAny();
  }

  /** A successor that has already ended is not imported, so it replaces nothing in the log. */
  Iterator<RegistryCommand> releases() {
    return ownClaims()
        .filter(isTakenOverLate)
        .<RegistryCommand>map(it -> new RegistryCommand.Unregister(it.name(), it.owner()))
        .iterator();
  }

  Iterator<RegistryCommand> leasesOf(Predicate<NodeId> hosts) {
    return leases.records().entrySet().stream()
        .filter(it -> hosts.test(it.getKey().pid().node()))
        .flatMap(it -> pieces(it.getKey(), List.copyOf(it.getValue())))
        .iterator();
  }

  private Stream<RegistryCommand> pieces(FrozenLease lease, List<LeasedName> names) {
    List<List<NameSetTo>> pieces =
        names.isEmpty()
            ? List.of(List.of())
            : Lists.partition(Lists.transform(names, it -> nameOf(lease, it)), PIECE_NAMES);
    return pieces.stream().map(it -> new RegistryCommand.ImportLease(lease, it, names.size()));
  }

  /** A failover has raised the epoch above the token. */
  private NameSetTo nameOf(FrozenLease lease, LeasedName it) {
    long epoch = Math.max(it.token(), table.claim(it.name().value()).map(Claim::epoch).orElse(0L));
    return new NameSetTo(
        it.name(), lease.pid(), epoch, it.since(), it.token(), Optional.empty(), it.metadata());
  }
}

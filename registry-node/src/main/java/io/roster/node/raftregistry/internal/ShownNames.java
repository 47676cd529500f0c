package io.roster.node.raftregistry.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.names.internal.table.ClaimTable;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.state.RegistryData.LiveLease;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hides names that the log still has, and tells the watchers what lookups show. The names of an
 * exited process are hidden until the log frees them. {@link PeerConfirmations} hides those of
 * other nodes, and {@link LapsedLeases} those of leases.
 */
final class ShownNames {

  private final EngineParts parts;
  private final ClaimTable table;
  private final Set<NodeId> hiddenNodes = new HashSet<>();
  private final Set<Pid> hiddenLeases = new HashSet<>();

  /** The processes whose exit is not in the log yet, each with the count of earlier exits. */
  private final Map<Pid, Long> exited = new LinkedHashMap<>();

  private long exitCount;

  ShownNames(EngineParts parts) {
    this.parts = parts;
    table = parts.replica().table;
  }

  void changed(ProcessName name, @Nullable Packed before, @Nullable Packed now) {
    Optional<Claim> former = shown(before);
    Optional<Claim> next = shown(now);
    if (!former.equals(next)) {
      parts.effects().accept(new NamesEffect.Publish(name, former, next));
    }
  }

  /** Reports what only the log knows. {@code cause} is null for a snapshot. */
  void explainEnd(Packed row, @Nullable RegistryChange cause) {
    if (row.token() != 0) {
      Claim grant = row.winner().orElseThrow().withEpoch(row.token());
      switch (cause) {
        case RegistryChange.LeaseEnded it -> report(grant, it.cause().ofNames(), it.reason());
        case RegistryChange.LeaseReleased _, RegistryChange.NameFreed _ ->
            report(grant, OwnerEnd.RELEASED, "");
        case null, default -> report(grant, OwnerEnd.UNKNOWN, ""); // for its token
      }
    } else if (parts.data().tenure(row.rest().node()).isEmpty()) {
      boolean isOwn = row.rest().node().equals(parts.self());
      shown(row)
          .ifPresent(it -> report(it, isOwn ? OwnerEnd.QUORUM_LOST : OwnerEnd.UNREACHABLE, ""));
    }
  }

  private void report(Claim claim, OwnerEnd cause, String detail) {
    parts.effects().accept(new NamesEffect.Ended(claim, cause, detail));
  }

  private Optional<Claim> shown(@Nullable Packed row) {
    return Optional.ofNullable(row).filter(it -> !isHidden(it)).flatMap(Packed::winner);
  }

  private boolean isHidden(Packed row) {
    return row.token() != 0
        ? hiddenLeases.contains(row.owner())
        : exited.containsKey(row.owner()) || hiddenNodes.contains(row.rest().node());
  }

  void hide(Pid process) {
    if (!exited.containsKey(process)) {
      table.hide(process);
      parts.data().namesOf(process).ifPresent(it -> it.stream().forEach(this::publishGone));
      exited.put(process, exitCount++);
    }
  }

  /** Returns whether the process has no names. */
  boolean forgetIfNameless(Pid process) {
    boolean isNameless = parts.data().namesOf(process).isEmpty();
    if (isNameless && exited.remove(process) != null) {
      table.unhide(process);
    }
    return isNameless;
  }

  long exitCount() {
    return exitCount;
  }

  /** The local processes among the exits after the first {@code count}. */
  Stream<Pid> exitsSince(long count) {
    return exited.entrySet().stream()
        .filter(it -> it.getValue() >= count)
        .map(Map.Entry::getKey)
        .filter(this::isLocal);
  }

  private boolean isLocal(Pid process) {
    return process.node().equals(parts.self());
  }

  /** Whether the log has freed the names of the local processes among the first {@code count}. */
  boolean hasFreedExits(long count) {
    return exited.entrySet().stream()
        .takeWhile(it -> it.getValue() < count)
        .map(Map.Entry::getKey)
        .noneMatch(it -> isLocal(it) && parts.data().namesOf(it).isPresent());
  }

  /** Tells the history why the names of another node are about to be hidden. */
  void explainDoubt(NodeId node) {
    if (!node.equals(parts.self())) {
      namesOn(node)
          .flatMap(it -> shown(parts.data().row(it)).stream())
          .forEach(it -> report(it, OwnerEnd.UNREACHABLE, ""));
    }
  }

  void hide(NodeId node) {
    if (!hiddenNodes.contains(node)) {
      table.hide(node);
      namesOn(node).forEach(this::publishGone);
      hiddenNodes.add(node);
    }
  }

  void show(NodeId node) {
    if (hiddenNodes.remove(node)) {
      table.unhide(node);
      namesOn(node).forEach(this::publish);
    }
  }

  void hide(LiveLease lease) {
    if (!hiddenLeases.contains(lease.pid())) {
      table.setLeaseHidden(lease.pid(), true);
      lease.names().stream().forEach(this::publishGone);
      hiddenLeases.add(lease.pid());
    }
  }

  void showLeases() {
    Set<Pid> hidden = Set.copyOf(hiddenLeases);
    hiddenLeases.clear();
    hidden.forEach(it -> table.setLeaseHidden(it, false));
    parts
        .data()
        .leases()
        .filter(it -> hidden.contains(it.pid()))
        .flatMap(it -> it.names().stream())
        .forEach(this::publish);
  }

  /** Call it after the log has changed a tenure. */
  void review() {
    if (!parts.queue().isOpen()) {
      List.copyOf(exited.keySet()).forEach(this::forgetIfNameless);
    }
  }

  /** The names of the node's processes. */
  Stream<ProcessName> namesOn(NodeId node) {
    return parts.data().tenure(node).stream()
        .flatMap(it -> it.owners().values().stream())
        .flatMap(NameSet::stream);
  }

  private void publish(ProcessName name) {
    changed(name, null, parts.data().row(name));
  }

  private void publishGone(ProcessName name) {
    changed(name, parts.data().row(name), null);
  }
}

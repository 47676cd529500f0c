package io.roster.node.raftregistry.internal;

import com.google.common.collect.ImmutableSet;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.engine.PacedTasks;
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

  /** Telling the history and the listeners of an end takes longer than removing the row. */
  static final int REPORTS_PER_STEP = 1_000;

  private final EngineParts parts;
  private final ClaimTable table;
  private final PacedTasks reports;
  private final Set<NodeId> hiddenNodes = new HashSet<>();
  private final Set<Pid> hiddenLeases = new HashSet<>();

  /** The processes whose exit is not in the log yet, each with the count of earlier exits. */
  private final Map<Pid, Long> exited = new LinkedHashMap<>();

  private long exitCount;

  ShownNames(EngineParts parts) {
    this.parts = parts;
    table = parts.replica().table;
    reports = new PacedTasks(parts.thread(), REPORTS_PER_STEP, PacedTasks.WAITING_MAX);
  }

  /** {@code cause} is null for a snapshot. */
  void changed(
      ProcessName name,
      @Nullable Packed before,
      @Nullable Packed now,
      @Nullable RegistryChange cause) {
    if (before == null
        || (now != null && now.since() == before.since() && now.token() == before.token())) {
      publish(name, shown(before), shown(now));
      return;
    }
    boolean wasShown = !isHidden(before);
    boolean hasLostTenure = wasShown && parts.data().tenure(before.rest().node()).isEmpty();
    Runnable report =
        () -> {
          publish(name, wasShown ? before.winner() : Optional.empty(), shown(now));
          explainEnd(before, cause, hasLostTenure);
        };
    if (wasShown && endsOwners(cause)) {
      reports.add(name, report);
    } else {
      report.run();
    }
  }

  private static boolean endsOwners(@Nullable RegistryChange change) {
    return change instanceof RegistryChange.TenureEnded
        || change instanceof RegistryChange.OwnerExited
        || change instanceof RegistryChange.LeaseEnded;
  }

  private void publish(ProcessName name, Optional<Claim> before, Optional<Claim> now) {
    if (!before.equals(now)) {
      reports.hurry(name);
      parts.effects().accept(new NamesEffect.Publish(name, before, now));
    }
  }

  /** Reports what only the log knows. */
  private void explainEnd(Packed row, @Nullable RegistryChange cause, boolean hasLostTenure) {
    if (row.token() != 0) {
      Claim grant = row.winner().orElseThrow().withEpoch(row.token());
      switch (cause) {
        case RegistryChange.LeaseEnded it -> report(grant, it.cause().ofNames(), it.reason());
        case RegistryChange.LeaseReleased _, RegistryChange.NameFreed _ ->
            report(grant, OwnerEnd.RELEASED, "");
        case null, default -> report(grant, OwnerEnd.UNKNOWN, ""); // for its token
      }
    } else if (hasLostTenure) {
      boolean isOwn = row.rest().node().equals(parts.self());
      report(row.winner().orElseThrow(), isOwn ? OwnerEnd.QUORUM_LOST : OwnerEnd.UNREACHABLE, "");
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
      parts.data().namesOf(process).ifPresent(this::publishExit);
      exited.put(process, exitCount++);
    }
  }

  /** The history knows the reason only during this task, unless it keeps the exit. */
  private void publishExit(NameSet names) {
    if (names.size() > REPORTS_PER_STEP) {
      parts.effects().accept(new NamesEffect.KeepExit());
      names.stream().forEach(this::publishGone);
    } else {
      names.stream().forEach(it -> publish(it, shown(parts.data().row(it)), Optional.empty()));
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

  /**
   * Whether the log has the local exits among the first {@code count}. The names in this node's
   * view do not tell, because it may lack a registration that other nodes show.
   */
  boolean hasFreedExits(long count) {
    return exited.entrySet().stream()
        .takeWhile(it -> it.getValue() < count)
        .map(Map.Entry::getKey)
        .noneMatch(this::isLocal);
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
      namesOn(node).forEach(this::publishShown);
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
    Set<Pid> hidden = ImmutableSet.copyOf(hiddenLeases);
    hiddenLeases.clear();
    hidden.forEach(it -> table.setLeaseHidden(it, false));
    parts
        .data()
        .leases()
        .filter(it -> hidden.contains(it.pid()))
        .flatMap(it -> it.names().stream())
        .forEach(this::publishShown);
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

  private void publishShown(ProcessName name) {
    publish(name, Optional.empty(), shown(parts.data().row(name)));
  }

  /** Call it just before the name is hidden. */
  private void publishGone(ProcessName name) {
    Packed row = parts.data().row(name);
    if (row != null && !isHidden(row)) {
      reports.add(name, () -> publish(name, row.winner(), Optional.empty()));
    }
  }
}

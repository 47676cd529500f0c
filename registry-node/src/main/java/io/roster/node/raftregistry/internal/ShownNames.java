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
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Hides the names of exited processes and of dead nodes until the log frees them, and tells the
 * watchers what lookups show. The names of leases are never hidden.
 */
final class ShownNames {

  private final EngineParts parts;
  private final ClaimTable table;
  private final Set<Pid> exited = new HashSet<>();
  private final Set<NodeId> dead = new HashSet<>();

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
    return Optional.ofNullable(row)
        .filter(
            it ->
                it.token() != 0
                    || !(exited.contains(it.owner()) || dead.contains(it.rest().node())))
        .flatMap(Packed::winner);
  }

  void hide(Pid process) {
    if (!exited.contains(process)) {
      table.hide(process);
      parts.data().namesOf(process).ifPresent(this::publishGone);
      exited.add(process);
    }
  }

  void forgetIfNameless(Pid process) {
    if (parts.data().namesOf(process).isEmpty() && exited.remove(process)) {
      table.unhide(process);
    }
  }

  void memberDown(NodeId node) {
    table.doubts.memberDown(node, parts.thread().nowNanos());
    if (parts.data().tenure(node).isPresent() && !dead.contains(node)) {
      table.hide(node);
      namesOn(node).forEach(this::publishGone);
      dead.add(node);
    }
  }

  void show(NodeId node) {
    if (dead.remove(node)) {
      table.unhide(node);
      namesOn(node).flatMap(NameSet::stream).forEach(it -> changed(it, null, parts.data().row(it)));
    }
  }

  /** Call it after the log has changed a tenure. */
  void review() {
    List.copyOf(dead).stream().filter(it -> parts.data().tenure(it).isEmpty()).forEach(this::show);
    if (!parts.queue().isOpen()) {
      List.copyOf(exited).forEach(this::forgetIfNameless);
    }
  }

  private Stream<NameSet> namesOn(NodeId node) {
    return parts.data().tenure(node).stream().flatMap(it -> it.owners().values().stream());
  }

  private void publishGone(NameSet names) {
    names.stream().forEach(it -> changed(it, parts.data().row(it), null));
  }
}

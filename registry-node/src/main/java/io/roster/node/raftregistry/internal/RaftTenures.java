package io.roster.node.raftregistry.internal;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.quorum.internal.protocol.TenureEffect;
import io.roster.node.quorum.internal.protocol.TenureInput;
import io.roster.node.quorum.internal.protocol.TenureTiming;
import io.roster.node.raftregistry.internal.format.RegistryCommand.BeginTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.EndTenure;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Vouch;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.state.RegistryData.NodeTenure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Logs the start of this node's tenures, and the end of those of others. */
final class RaftTenures {

  private final EngineParts parts;
  private final Runnable onChange;

  /** When this node first saw each tenure in the log. */
  private final Map<EndTenure, Long> seenNanos = new HashMap<>();

  private final Set<EndTenure> ending = new HashSet<>();
  private TenureEffect.@Nullable Held held;
  private @Nullable NodeTenure own;
  private boolean isBeginning;
  private int losses;

  /** When this node received its log, until the voters have accepted a later round. */
  private long vouchAfterNanos = Long.MAX_VALUE;

  private int extensions;

  /** {@code onChange} runs when {@link #own} begins or ends. */
  RaftTenures(EngineParts parts, Runnable onChange) {
    this.parts = parts;
    this.onChange = onChange;
  }

  /** Present from the reply to its start until its loss. */
  Optional<NodeTenure> own() {
    return Optional.ofNullable(own);
  }

  void renewed(TenureEffect.Held next) {
    held = next;
    parts.queue().holdUntil(next.untilNanos(), own != null);
    if (own == null) {
      begin();
      return;
    }
    parts.replica().table.doubts.renewed(next.untilNanos(), next.otherHolders());
    extend(own.owners().size() / TenureTiming.OWNERS_PER_EXTENSION);
    if (parts.isVoter()) {
      endOmitted(next);
      vouch(next.untilNanos() - TenureTiming.HOLD.toNanos(), List.copyOf(next.otherHolders()));
    }
  }

  /** Ends the owners, whose names a new log may lack. Commands wait for the next tenure. */
  void logChanged() {
    vouchAfterNanos = parts.thread().nowNanos();
    if (own != null) {
      var round = requireNonNull(held);
      lost();
      renewed(round);
    }
  }

  private void vouch(long sentNanos, List<NodeId> holders) {
    if (sentNanos > vouchAfterNanos) {
      parts
          .queue()
          .submit(
              new Vouch(holders),
              it -> vouchAfterNanos = it instanceof Done ? Long.MAX_VALUE : vouchAfterNanos);
    }
  }

  /** After a failure, the next renewal tries again. */
  private void begin() {
    if (isBeginning || !parts.queue().holdsQuorum()) {
      return;
    }
    isBeginning = true;
    int lossesBefore = losses;
    long time = parts.replica().table.tokens.timeAboveAll(parts.clock());
    ByteString command = RegistryFormat.COMMANDS.encode(new BeginTenure(time));
    parts
        .log()
        .propose(
            command,
            TenureQueue.TIMEOUT,
            outcome -> {
              isBeginning = false;
              if (losses == lossesBefore
                  && TenureQueue.decisionOf(outcome) instanceof Granted(long number)) {
                own = logged(number).orElse(null);
                renewed(requireNonNull(held));
                onChange.run();
              }
            });
  }

  void resume(long number) {
    logChanged();
    own = logged(number).orElse(null);
  }

  private Optional<NodeTenure> logged(long number) {
    return parts.data().tenure(parts.self()).filter(it -> it.number() == number);
  }

  /**
   * A round that is sent after a tenure has begun omits its node only when its owners have ended.
   */
  private void endOmitted(TenureEffect.Held round) {
    long sentNanos = round.untilNanos() - TenureTiming.HOLD.toNanos();
    seenNanos.forEach(
        (end, nanos) -> {
          if (nanos < sentNanos && !round.otherHolders().contains(end.node()) && ending.add(end)) {
            parts.queue().insist(end, () -> true, _ -> ending.remove(end));
          }
        });
  }

  private void extend(int needed) {
    if (needed != extensions) {
      extensions = needed;
      toQuorum(
          new NamesEffect.ToTenure(
              new TenureInput.Extend(Math.min(needed, TenureTiming.EXTENSIONS_MAX))));
    }
  }

  /** Call it after the log has changed a tenure. */
  void review() {
    Set<EndTenure> others =
        parts.data().tenures().stream()
            .filter(it -> !it.node().equals(parts.self()))
            .map(it -> new EndTenure(it.node(), it.number()))
            .collect(Collectors.toSet());
    seenNanos.keySet().retainAll(others);
    others.forEach(it -> seenNanos.putIfAbsent(it, parts.thread().nowNanos()));
    if (own != null) {
      // After a pause, the log can be ahead of the quorum's thread.
      logged(own.number()).ifPresentOrElse(it -> own = it, this::lost);
    }
  }

  /** Ends the owners. Their names stay in the log until the tenure ends there. */
  void lost() {
    own().ifPresent(it -> toQuorum(new NamesEffect.EndOwners(Set.copyOf(it.owners().keySet()))));
    own = null;
    held = null;
    losses++;
    parts.replica().table.doubts.quorumLost();
    parts.queue().close();
    onChange.run();
  }

  /** The voters never omit a node whose requests arrive, even if all their grants come too late. */
  void ownersEnded() {
    parts.data().tenure(parts.self()).ifPresent(it -> resign(it.number()));
  }

  private void resign(long number) {
    if (logged(number).isPresent()) {
      parts
          .log()
          .propose(
              RegistryFormat.COMMANDS.encode(new EndTenure(parts.self(), number)),
              TenureQueue.TIMEOUT,
              _ -> parts.thread().after(TenureQueue.RETRY, () -> resign(number)));
    }
  }

  /** A grant of a lost tenure can still arrive. Returns whether it is one, and ends its owner. */
  boolean endIfLate(Pid owner) {
    boolean isLate = own == null && owner.node().equals(parts.self());
    if (isLate) {
      toQuorum(new NamesEffect.EndOwners(Set.of(owner)));
    }
    return isLate;
  }

  private void toQuorum(NamesEffect effect) {
    parts.effects().accept(effect);
  }
}

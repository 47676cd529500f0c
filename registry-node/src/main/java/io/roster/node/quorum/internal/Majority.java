package io.roster.node.quorum.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.supervisor.NodeCondition;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Transport;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import io.roster.node.quorum.internal.protocol.MajorityList;
import io.roster.node.quorum.internal.protocol.TenureStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Whether this node is on the side with a majority: of the voters, or without voters of the
 * majority list. Both give the node a quorum lease, so the rules of {@link Tenure} apply. Without
 * voters, the loss of the lease ends no process, unless a listener calls {@link #end}. Thread-safe.
 */
public final class Majority {
  private final Tenure tenure;

  /** Empty with voters. */
  private final Optional<MajorityPart> part;

  private Majority(Tenure tenure, Optional<MajorityPart> part) {
    this.tenure = tenure;
    this.part = part;
  }

  /** Without a call of {@link #start} and without voters, the majority is always held. */
  public static Majority of(ProcessSystem system) {
    return system.extension(
        Majority.class, () -> new Majority(Tenure.of(system), Optional.empty()));
  }

  /** Call it after {@link Tenure#create}, and before {@link #of} and the first link. */
  public static void start(ProcessSystem system, Transport transport, Optional<Path> directory) {
    var file = directory.map(it -> new MajorityFile(it, system.node().name()));
    if (Tenure.of(system).isEnabled()) {
      // The list would be outdated if the voters were turned off again.
      file.ifPresent(MajorityFile::delete);
      MajorityPart.abstain(transport);
      return;
    }
    var part = new MajorityPart(system, transport, file);
    var started = new Majority(part.tenure, Optional.of(part));
    checkState(
        system.extension(Majority.class, () -> started) == started,
        "invariant: the majority was used before this call");
    part.start();
  }

  /** See {@link Tenure#isHeld}. */
  public boolean isHeld() {
    return tenure.isHeld();
  }

  /** Whether the node lacks the majority, but will get it within seconds if nothing fails. */
  public boolean isStarting() {
    return part.isPresent() && !isHeld() && absent().isEmpty();
  }

  /** Whether the node has lost its lease, and what ran under it may still be stopping. */
  public boolean isInGrace() {
    return tenure.isInGrace();
  }

  /** The status that the listeners were last told about. */
  public TenureStatus status() {
    return tenure.status();
  }

  /** See {@link Tenure#mayHold}. */
  public boolean mayHold(NodeId node) {
    return tenure.mayHold(node);
  }

  /** The nodes that count. Empty until a cluster without voters has its first list. */
  public SortedSet<NodeName> list() {
    return tenure.list();
  }

  /** Whether a list of other members has arrived, and may be about to replace {@link #list}. */
  public boolean hasUnreadList() {
    return part.filter(MajorityPart::hasUnreadList).isPresent();
  }

  /** Whether {@code nodes} include more than half of the {@link #list}. */
  public boolean isMajority(Set<NodeId> nodes) {
    return MajorityList.isMajority(nodes, list());
  }

  /** See {@link Tenure#onChange}. A change of {@link #absent} counts too. */
  public Runnable onChange(Runnable listener) {
    return tenure.onChange(listener);
  }

  /** See {@link Tenure#end}. */
  public void end(Pid owner) {
    tenure.end(owner);
  }

  /** Whether this node takes part in a majority list, which it does unless it has voters. */
  public boolean hasList() {
    return part.isPresent();
  }

  /** The members or seeds that this node misses. See {@code MajorityEffect.Absent}. */
  public List<String> absent() {
    return part.map(MajorityPart::absent).orElse(List.of());
  }

  /** Why this node has no majority, and the remedy. Meaningful while it has none. */
  public String refusal() {
    return NodeCondition.NO_MAJORITY + ": " + reason();
  }

  private String reason() {
    if (part.isEmpty()) {
      return "it " + QuorumHealth.of(tenure).count();
    }
    List<String> absent = absent();
    Set<NodeName> list = list();
    if (absent.isEmpty()) {
      return list.isEmpty()
          ? "it is still looking for other nodes. Try again in a few seconds"
          : "the majority list %s has not granted it a lease yet. Try again in a few seconds"
              .formatted(list);
    }
    return ("it cannot reach %s, %s. Start or reconnect the missing nodes. If no node runs that this"
            + " one cannot reach, not even a new one that has replaced them, run: roster"
            + " declare-gone %s")
        .formatted(
            String.join(", ", absent),
            list.isEmpty() ? "which may have a majority list" : "of the majority list " + list,
            String.join(" ", absent));
  }

  /** The members that consent to no grant of a lock after a restart, with the time left. */
  public Map<NodeName, Duration> recovering() {
    return part.map(MajorityPart::recovering).orElse(Map.of());
  }

  /** See {@code MajorityEffect.Recovering}. */
  public OptionalInt waitId() {
    return part.map(MajorityPart::waitId).orElse(OptionalInt.empty());
  }

  /** See {@code MajorityEffect.Recovering}. */
  public long fullWaits() {
    return part.map(MajorityPart::fullWaits).orElse(0L);
  }

  /** See {@link MajorityInput.LockTtl}. {@code onStored} must not block. */
  public void storeLockTtl(long nanos, Runnable onStored) {
    part.ifPresentOrElse(it -> it.storeLockTtl(nanos, onStored), onStored);
  }

  /** Sets who performs {@code MajorityEffect.ShareLocks}, and runs its argument after a success. */
  public void onShareLocks(Consumer<Runnable> sharer) {
    part.ifPresent(it -> it.shareLocks = sharer);
  }

  /** See {@link MajorityInput.Merged}. */
  public void merged(NodeId peer) {
    part.ifPresent(it -> it.send(new MajorityInput.Merged(peer)));
  }

  /** Tells a node without a list what it has found. */
  public void found(MajorityInput.Seeds seeds) {
    part.ifPresent(it -> it.send(seeds));
  }

  /**
   * Begins a new list with this node, which has the majority when the old leases have expired. Does
   * nothing if the node has the majority, because the list then drops the nodes by itself.
   *
   * @throws IllegalArgumentException unless {@code nodes} are exactly the {@link #absent} ones
   */
  public void declareGone(Collection<String> nodes) {
    checkArgument(
        part.isPresent(),
        "expected a cluster without voters, got: the voters %s. Change --quorum instead",
        list());
    if (isHeld()) {
      return;
    }
    List<String> absent = absent();
    checkArgument(!absent.isEmpty(), "expected a missing node, got: none. %s", refusal());
    checkArgument(
        Set.copyOf(nodes).equals(Set.copyOf(absent)),
        "expected all the nodes that this node waits for and no others (%s), got: %s",
        String.join(" ", absent),
        String.join(" ", nodes));
    part.get().send(new MajorityInput.DeclareGone());
  }

  /** Hands the node's place on the list over, so that a stop that is cut short blocks nobody. */
  public void beginStop() {
    part.ifPresent(it -> it.send(new MajorityInput.BeginStop()));
  }

  /**
   * Takes the node off the list, and gives up its lease for good. Completes when the others are
   * told.
   */
  public CompletableFuture<Boolean> leave() {
    return tenure.leave();
  }
}

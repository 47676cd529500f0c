package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.Lineage;
import io.roster.node.log.internal.message.LogMessage.Seen;
import io.roster.node.log.internal.message.LogMessage.Status;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The newest log and list of voters that a node has seen, and what the operator wishes for.
 * Thread-safe, so that neither a busy view nor a blocked disk delays the news of a list.
 */
public final class KnownLog {
  public final List<NodeName> wish;

  /**
   * Whether the launcher has declared that the cluster is new, and that this node has never run.
   */
  public final boolean isFirstStart;

  private final NodeName self;

  /** The logs of the linked voters, also of those that are not wished. */
  private final Map<NodeName, Lineage> copies = new HashMap<>();

  private volatile Seen seen;
  private volatile List<NodeName> voters;
  private volatile Set<NodeName> dissenters = Set.of();
  private volatile Set<NodeName> aside = Set.of();
  private Runnable onChange = () -> {};

  public KnownLog(NodeName self, List<NodeName> wish, Seen remembered, boolean isFirstStart) {
    this.isFirstStart = isFirstStart;
    this.self = self;
    this.wish = wish;
    seen = remembered;
    voters = votersOf(remembered);
  }

  private List<NodeName> votersOf(Seen log) {
    return log.lineage().isEmpty() ? wish : log.seats().voters();
  }

  public Seen seen() {
    return seen;
  }

  /** The voters that count, by name. The wish counts only until a log is known. */
  public List<NodeName> voters() {
    return voters;
  }

  /** The linked nodes with another wish, whether or not they vote. */
  Set<NodeName> dissenters() {
    return dissenters;
  }

  public void setDissenters(Set<NodeName> nodes) {
    dissenters = nodes;
  }

  Set<NodeName> aside() {
    return aside;
  }

  public void setAside(Set<NodeName> nodes) {
    aside = nodes;
  }

  /** Runs the listener now and after each change of {@link #seen}. It must not block. */
  public synchronized void onChange(Runnable listener) {
    Runnable earlier = onChange;
    onChange =
        () -> {
          earlier.run();
          listener.run();
        };
    listener.run();
  }

  /** This node's own copy never brings back a log that it has given up. */
  public synchronized void heard(NodeName voter, Status status) {
    Seen stored = status.seen();
    copies.put(voter, stored.lineage());
    if (stored.lineage().isForeignTo(seen.lineage())
        && !voter.equals(self)
        && prevails(stored.lineage())) {
      set(stored);
    } else {
      heard(stored);
    }
  }

  /**
   * A foreign log counts when most wished voters have it, or more voters than the known log has in
   * all. So a voter that has founded a log alone yields to the others, whatever it wishes.
   */
  private boolean prevails(Lineage foreign) {
    int holders = Collections.frequency(copies.values(), foreign);
    long wished = wish.stream().map(copies::get).filter(foreign::equals).count();
    return holders > Collections.frequency(copies.values(), seen.lineage())
        && (2 * wished > wish.size() || holders > voters.size());
  }

  public synchronized void heard(Seen other) {
    if (other.isNewerThan(seen)) {
      set(other);
    }
  }

  public synchronized void forget(NodeName voter) {
    copies.remove(voter);
  }

  private void set(Seen next) {
    voters = votersOf(next);
    seen = next;
    onChange.run();
  }
}

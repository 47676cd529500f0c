package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Set;

/** What nodes say to each other of wishes. Any may be lost or come twice. */
public sealed interface FleetMessage {

  /**
   * What the sender has: said when a link comes up and at intervals, so that whatever was lost is
   * found.
   *
   * @param types aliases of the worker types that it can run
   * @param sums of its table
   */
  record Digest(Set<String> types, List<Long> sums) implements FleetMessage {

    /** Copies both. */
    public Digest {
      types = Set.copyOf(types);
      sums = List.copyOf(sums);
    }
  }

  /**
   * Asks for the wishes of buckets that differ.
   *
   * @param buckets which
   */
  record Want(Set<Integer> buckets) implements FleetMessage {

    /** Copies the set. */
    public Want {
      buckets = Set.copyOf(buckets);
    }
  }

  /**
   * Wishes to join.
   *
   * @param wishes in any order
   */
  record Wishes(List<DesiredWorker> wishes) implements FleetMessage {

    /** Copies the list. */
    public Wishes {
      wishes = List.copyOf(wishes);
    }
  }

  /**
   * Tells the node that wished for a worker why it does not run. That it runs is known by its name.
   *
   * @param name the worker
   * @param outcome what became of it
   */
  record FirstStart(ProcessName name, Outcome outcome) implements FleetMessage {}

  /** Why a worker does not run after its first start. */
  sealed interface Outcome {

    /** Its {@code init} chose not to run. */
    record Ignored() implements Outcome {}

    /**
     * Its {@code init} failed.
     *
     * @param reason why, for people
     */
    record Failed(String reason) implements Outcome {}
  }
}

package io.roster.node.fleet.internal.record;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The records of old nodes, and the marker that says how far the upgrade is. Thread-safe. A method
 * may block for some seconds, and throws a {@link RuntimeException} if the cluster does not answer.
 */
public interface RecordStore {

  /** The marker. Its names are stored. */
  enum Progress {
    /** The cluster has begun without old nodes. */
    FRESH,
    /** The workers belong to the old nodes. */
    WAITING,
    /** The last old node has left, and no other may join. */
    CONVERTING,
    /** Like {@code CONVERTING}, but an operator has said that the failed nodes do not return. */
    FORCED,
    /** The shards have all workers. */
    DONE
  }

  /** Whether this node is a member of a store that most nodes use. */
  boolean isUsable();

  /** True for one member at a time. */
  boolean isOldestMember();

  boolean hasOldMember();

  /** Returns the marker, after setting it if there is none. */
  Progress mark(Progress ifAbsent);

  /** Changes the marker by compare-and-set. */
  boolean advance(Progress from, Progress to);

  Set<ProcessName> names();

  /** Leaves out the workers without a record. */
  List<WorkerRecord> read(Set<ProcessName> workers);

  /** Replaces these records with tombstones. */
  void retire(Collection<WorkerRecord> records);

  /** The records that have a kept branch. */
  List<WorkerRecord> findKept();

  /** Deletes all records. */
  void clear();
}

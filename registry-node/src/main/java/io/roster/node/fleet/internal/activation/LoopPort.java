package io.roster.node.fleet.internal.activation;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.mail.StoredWork;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Kept;
import java.util.Optional;

/** What an activation needs of the loop that runs its worker. Any thread may call it. */
public interface LoopPort {
  Pid pid();

  boolean isAlive();

  int heldMessages();

  long usedNanos();

  /** See {@link ProcessPort#isPinned}. */
  boolean isPinned();

  /** Makes the process ask for its next step. */
  void nudge();

  void requestStop(Ending ending);

  void evict();

  /** Whether the store keeps up with the rows of its type. Otherwise a nudge follows. */
  boolean hasRoom();

  /** Whether the node may soon have to passivate workers because of their sends and timers. */
  boolean isCrowded();

  /** Adds to what the node has counted of the row. */
  void countRow(long workBytes, long unstoredBytes);

  boolean isOutputFull();

  void releaseOutput(long steps);

  /** What stays of the row when the worker is deleted; empty if the row goes. */
  Optional<Snapshot> remainsOf(Snapshot last);

  /** Describes an unsaved row, for the next owner to merge. */
  Kept kept(ByteString unsaved, long baseHash);

  /** The store has the worker's first row. */
  void onCreated();

  void onRejected(Change.Result result);

  void onCutOff(Ending ending);

  /** The activation leaves this in the store. {@link #onGone} follows. */
  void onLeft(StoredWork work);

  void onGone(boolean isDeleted);
}

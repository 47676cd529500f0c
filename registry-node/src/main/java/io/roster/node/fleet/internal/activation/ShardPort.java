package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.StoreClient;
import java.util.List;

/** What an activation needs of its shard. This object's lock guards all its activations. */
public interface ShardPort {
  Ownership ownership();

  StoreClient store();

  /** Starts the process. Throws {@link IllegalStateException} if the node is full. */
  LoopPort spawn(Activation worker);

  /** Whether output waits for the write, as the durability of the shard's type says. */
  boolean holdsAnswers();

  /** Whether workers may run their code. */
  boolean isRunning();

  /** Whether the next owner may have opened the shard. */
  boolean isSealed();

  /** Whether the envelopes that an activation leaves go to another one in this shard. */
  boolean takesEnvelopes();

  /** Whether a worker that has work must leave it for its successor. */
  boolean holdsBack(Activation worker);

  /** Whether writes would only wait. */
  boolean isStoreAway();

  /** Ends all activations if this node may not run workers. */
  void checkMayRun();

  /** Ends all activations, and returns false, if this node may not acknowledge a write. */
  boolean checkMayAcknowledge();

  /** Ends all activations without another write. */
  void lose(Ending ending);

  /** Whether an earlier attempt to write may still be on its way to the store. */
  boolean hasUncertainWrite(ProcessName worker);

  void onUncertainWrite(ProcessName worker);

  /** Stores the unsaved state of a worker, for the next owner to merge. */
  void keep(Kept state);

  /** A stored state has a higher version than this node's code. */
  void onNewerState(int version);

  void onAdvanced(Activation worker, boolean isAtRest);

  /** Passes the envelopes to the worker's next activation, or returns them to be given back. */
  List<ShardEnvelope> remove(Activation worker, List<ShardEnvelope> envelopes);
}

package io.roster.node.fleet.internal.shard;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore.Due;
import io.roster.node.names.internal.table.WorkerNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Everything that nodes with shards send each other. */
public sealed interface ShardTraffic
    permits ShardMessage,
        GuestMessage,
        ShardTraffic.Letter,
        ShardTraffic.Returned,
        ShardTraffic.Refusal,
        ShardTraffic.Marker,
        ShardTraffic.Names,
        ShardTraffic.FirstStart,
        ShardTraffic.StartFailed,
        ShardTraffic.Frozen,
        ShardTraffic.DueIds,
        ShardTraffic.Piece,
        ShardTraffic.NewKept {

  /**
   * A {@link ShardEnvelope} between two nodes.
   *
   * @param call the id of its reply address on the node that routes it; zero for a cast
   */
  record Letter(
      ShardId shard,
      long term,
      ProcessName worker,
      ShardEnvelope.Kind kind,
      String type,
      long call,
      Contents contents)
      implements ShardTraffic {}

  /**
   * The message of a letter.
   *
   * @param replyTo the reply address of a client's message, unless it is that of the letter's call
   * @param budgetMillis zero without a deadline
   */
  record Contents(
      String type,
      ByteString value,
      boolean isFromClient,
      Optional<Alias> replyTo,
      long budgetMillis,
      String traceparent) {
    public static final Contents NONE =
        new Contents("", ByteString.EMPTY, false, Optional.empty(), 0, "");
  }

  /**
   * Its term is closed. The router still has the message of a call.
   *
   * @param wasHandled whether a handler has run it, without a trace in the store
   */
  record Returned(Letter letter, boolean wasHandled) implements ShardTraffic {}

  /** A letter has not run. */
  record Refusal(ProcessName worker, long call, CallFailure failure) implements ShardTraffic {}

  /** See {@link Router}. */
  record Marker(Ownership ownership, boolean isBack) implements ShardTraffic {}

  /** Changes to the sender's running workers, or a part of all of them. */
  record Names(boolean isFirst, boolean isLast, List<WorkerNames.Update> updates)
      implements ShardTraffic {}

  /**
   * The result of a declared worker's first start.
   *
   * @param serial of its process on the sender; zero if it does not run
   * @param failure empty if it runs, or if its {@code init} returned "ignore"
   */
  record FirstStart(ProcessName worker, long generation, long serial, String failure)
      implements ShardTraffic {}

  /**
   * A declared worker has failed its first start. It is retried, unless its declarer removes it.
   */
  record StartFailed(ProcessName worker, long generation, String failure) implements ShardTraffic {}

  /**
   * Whether the cluster refuses all changes of state, as far as the sender knows.
   *
   * @param store the id of the sender's store
   * @param stamp the highest one wins; zero before the first freeze
   * @param isSaved whether the sender has stored all changes that it has accepted
   */
  record Frozen(String store, long stamp, boolean isOn, boolean isSaved) implements ShardTraffic {}

  /**
   * The sender reads the due ids of these types for the receiver.
   *
   * @param areSenders whether they have unconfirmed sends instead of timers
   * @param untilMillis with types: the receiver has got all timers up to this time
   */
  record DueIds(Set<String> types, boolean areSenders, List<Due> ids, long untilMillis)
      implements ShardTraffic {}

  /** A part of an encoded {@link GuestMessage} that is too large for one frame. */
  record Piece(int offset, boolean isLast, ByteString bytes) implements ShardTraffic {}

  /** The sender has stored a state for this worker to merge. */
  record NewKept(ProcessName worker) implements ShardTraffic {}
}

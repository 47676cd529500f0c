package io.roster.node.fleet.internal.activation;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The senders of one worker's messages. Called in its process, except for {@link #reply}. */
public interface CallerPort {
  /** The reply address of a call; empty for anything else. */
  Optional<Alias> callerOf(Object item);

  /** Whether its caller has given up, so that the message is dropped. */
  boolean dropIfExpired(Signal.Message message);

  /** Whether it is a call whose caller is about to give up. */
  boolean isDue(Signal.Message message);

  /** Sends a reply at once. */
  void reply(Pid from, Alias call, @Nullable Object reply);

  /** Fails a call as "not run". */
  void refuse(Alias call, String reason);

  /** Fails a call so that it is not repeated. Thread-safe. */
  void refuseType(Pid from, Alias call, SendResult why);

  /** Fails a call as if the process had exited. */
  void fail(Alias call, ExitReason reason);

  /** Like {@link #fail}, if the message's caller still monitors this process. */
  void failIfAwaited(Signal.Message message, ExitReason reason);

  /** Sends a message to the successor of a worker that moves. It may wait for the link. */
  void forward(Signal.Message message, Pid successor);

  /** Detaches a message from the process, for the next activation. Empty if nobody waits. */
  Optional<ShardEnvelope> takeBack(Signal.Message message, boolean wasHandled);

  /** This call has come with a state or a move, and outlasts a restart. */
  default void onRestored(Alias call) {}

  /** A restart is about to load the state again. */
  default void forgetRestored() {}
}

package io.roster.core.internal.hook;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.process.SendResult;
import io.roster.core.signal.Signal;

/**
 * Sends signals to other nodes and preserves the order of each sender. Thread-safe and
 * non-blocking. If a link or monitor cannot be sent, it fires with {@code NoConnection}.
 */
public interface RemoteRouter {

  RemoteRouter NONE =
      new RemoteRouter() {
        @Override
        public SendResult route(Pid from, Destination to, Signal signal) {
          return new SendResult.ConnectionLost(to.nodeName());
        }

        @Override
        public SendResult route(Pid from, NodeName to, Signal signal) {
          return new SendResult.ConnectionLost(to);
        }
      };

  SendResult route(Pid from, Destination to, Signal signal);

  /**
   * Sends a message that follows its receiver's move. It is refused only while more than the share
   * {@code fillMax} of the link's buffer is used.
   */
  default SendResult forward(Pid from, Pid to, Signal.Message message, double fillMax) {
    return route(from, to, message);
  }

  /** Sends a call together with the caller's monitor of {@code to}. */
  default SendResult call(Pid from, Destination to, Ref monitor, Signal.Message call) {
    SendResult watched = route(from, to, new Signal.Monitor(monitor));
    return watched instanceof SendResult.Delivered ? route(from, to, call) : watched;
  }

  /** Tells a remote caller that its call does not run. By default, the call times out instead. */
  default void refuse(Pid from, Alias call, SendResult why) {}

  /**
   * Fires a monitor, and tells its node that {@code from} has exited and not only failed a call.
   */
  default void reportExit(Pid from, Signal.Down down) {
    var unused = route(from, down.ref().node().name(), down);
  }

  /** Sends a signal that is addressed to a node, such as {@link Signal.Down}. */
  SendResult route(Pid from, NodeName to, Signal signal);
}

package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.SteppedOutput;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Sends signals, either directly or through the sender's {@link ProcessContext#sendThrough}
 * executor. Thread-safe and non-blocking.
 */
final class SignalSender {

  /** A mailbox cannot hold null. A reply to a request may be null. */
  private static final SendResult NO_MESSAGE =
      new SendResult.NotEncodable("expected a message, got: null");

  /** Smaller output is limited by the number of messages that can wait for a write. */
  private static final int HELD_BYTES_MIN = 512;

  private final ProcessRuntime system;

  SignalSender(ProcessRuntime system) {
    this.system = system;
  }

  SendResult send(ProcessCell from, Destination to, Object message) {
    Executor executor = executor(from, to);
    Boundary boundary = from.boundary();
    if (executor == null && boundary == null) {
      return sendIsolated(from.pid(), to, message);
    }
    Object taken = take(from, to, message, false, executor);
    if (boundary != null && to instanceof Alias call) {
      boundary.beforeReply(call, taken);
    }
    if (executor == null) {
      return sendNow(from.pid(), to, taken);
    }
    SendResult refusal = refusalOfDelayed(boundary, to, taken);
    if (refusal != null) {
      return refusal;
    }
    hold(from, executor, taken, () -> system.onUnseen(sendNow(from.pid(), to, taken)));
    return SendResult.delivered();
  }

  static void hold(ProcessCell from, Executor executor, @Nullable Object message, Runnable send) {
    if (message != null
        && executor instanceof SteppedOutput output
        && output.waitsForWrite()
        && !Weight.isBelow(message, HELD_BYTES_MIN)) {
      output.execute(send, from.backlog().chargeOutput(Weight.of(message)));
    } else {
      executor.execute(send);
    }
  }

  /** The message as it is now, for a later send across a {@link Boundary}. */
  private Object take(
      ProcessCell from,
      Destination to,
      Object message,
      boolean isTimer,
      @Nullable Executor executor) {
    Boundary boundary = from.boundary();
    if (boundary != null && message != null && to.equals(from.pid())) {
      return boundary.wrapOwn(boundary.isolate(message), isTimer);
    }
    if (boundary != null && !(to instanceof Pid) && executor == null) {
      boundary.onEffect(); // a message to its own name or alias is neither held nor marked
    }
    return isolate(boundary == null ? boundaryOf(system.receiver(to)) : boundary, message);
  }

  static @Nullable Boundary boundaryOf(@Nullable ProcessCell cell) {
    return cell == null ? null : cell.boundary();
  }

  static Object isolate(@Nullable Boundary boundary, Object message) {
    return boundary == null || message == null ? message : boundary.isolate(message);
  }

  /** The sender does not learn the result of a delayed send, so this predicts it. */
  private @Nullable SendResult refusalOfDelayed(
      @Nullable Boundary boundary, Destination to, Object message) {
    if (boundary == null || to instanceof Alias) {
      return null;
    }
    if (!system.isHere(to)) {
      return boundary.checkEncodable(message).orElse(null);
    }
    if (!boundary.checksReceivers()) {
      return null;
    }
    ProcessCell cell = system.find(to).orElse(null);
    if (cell == null) {
      return system.movedTo(to).isPresent() ? null : new SendResult.NoSuchProcess(to);
    }
    return cell.mailbox().hasRoom() ? null : cell.refuse(to);
  }

  SendResult reply(Request request, @Nullable Object reply) {
    ProcessCell from = system.liveCurrentCell();
    Boundary boundary = request.boundary() == null ? boundaryOf(from) : request.boundary();
    Object value = reply == null ? null : isolate(boundary, reply);
    Executor executor = from == null ? null : from.executor();
    if (from != null && executor != null) {
      hold(from, executor, value, () -> request.reply(value));
      return SendResult.delivered();
    }
    Carriers.step();
    return request.reply(value)
        ? SendResult.delivered()
        : new SendResult.NoSuchProcess(request.alias());
  }

  Scheduled sendAfter(ProcessCell from, Duration delay, Destination to, Object message) {
    var timed =
        system.timedSends.prepare(
            from.pid(), to, take(from, to, message, true, executor(from, to)));
    dispatch(from, to, () -> timed.arm(delay));
    return timed;
  }

  void exit(ProcessCell from, Pid to, ExitReason reason) {
    ExitReason.check(reason);
    dispatch(from, to, () -> system.exit(from.pid(), to, reason));
  }

  void link(ProcessCell from, Pid to) {
    dispatch(from, to, () -> system.linker.link(from, to));
  }

  void unlink(ProcessCell from, Pid to) {
    dispatch(from, to, () -> system.linker.unlink(from, to));
  }

  private void dispatch(ProcessCell from, Destination to, Runnable sending) {
    Executor executor = executor(from, to);
    if (executor == null) {
      sending.run();
    } else {
      executor.execute(sending);
    }
  }

  /** Returns null if the signal is sent directly, as it always is from a process to itself. */
  private @Nullable Executor executor(ProcessCell from, Destination to) {
    Executor executor = from.executor();
    return executor == null || system.linker.resolve(to).filter(from::equals).isPresent()
        ? null
        : executor;
  }

  /** Sends a message that its sender can no longer change, or that needs no protection. */
  SendResult sendNow(Pid from, Destination to, Object message) {
    Carriers.step();
    return sendAtOnce(from, to, message, false, 0);
  }

  /** Like {@link #sendNow}, but isolates the message if it crosses the receiver's boundary. */
  SendResult sendIsolated(Pid from, Destination to, Object message) {
    Carriers.step();
    return sendAtOnce(from, to, message, true, 0);
  }

  /** {@code encodedBytes} is zero unless the message came over the network. */
  SendResult sendAtOnce(
      Pid from, Destination to, Object message, boolean isShared, int encodedBytes) {
    if (!system.isHere(to)) {
      Object body = message instanceof Boundary.Own own ? own.body() : message;
      return system.router.route(from, to, Signal.Message.of(body));
    }
    if (to instanceof Alias alias) {
      return sendToAlias(alias, message, isShared);
    }
    if (message == null) {
      return NO_MESSAGE;
    }
    ProcessCell cell = system.receiver(to);
    if (cell != null) {
      Boundary boundary = cell.boundary();
      if (boundary != null
          && !from.node().equals(system.node())
          && message instanceof Signal.Message forwarded
          && from.serial() == boundary.forwardingSerial()
          && boundary.refuseIfOvertaken(forwarded)) {
        return SendResult.delivered();
      }
      if (message instanceof Signal.Message
          && !from.equals(cell.pid())
          && cell.wouldBeLate(message)) {
        return cell.refuseLate(to);
      }
      Object body = isShared ? isolate(boundary, message) : message;
      Mailbox.Offer offer = cell.offerUser(body, false, encodedBytes);
      if (offer == Mailbox.Offer.FULL && !isExempt(from, cell)) {
        return cell.refuse(to);
      }
      if (offer == Mailbox.Offer.TAKEN
          || (offer == Mailbox.Offer.FULL && cell.offerAdmitted(body, encodedBytes))) {
        return SendResult.delivered();
      }
    }
    return system
        .movedTo(to)
        // A message of a process to itself stays one, so that a full mailbox accepts it.
        .map(
            moved ->
                sendAtOnce(
                    from.equals(to) && system.isHere(moved) ? moved : from,
                    moved,
                    message,
                    isShared,
                    encodedBytes))
        .orElseGet(() -> new SendResult.NoSuchProcess(to));
  }

  /**
   * A process needs its own messages for its timers. Those that follow a move were admitted before.
   */
  private boolean isExempt(Pid from, ProcessCell to) {
    Boundary boundary = to.boundary();
    return from.equals(to.pid())
        || (boundary != null
            && from.serial() == boundary.forwardingSerial()
            && !system.budget.isExhausted());
  }

  private SendResult sendToAlias(Alias alias, Object message, boolean isShared) {
    if (message == null && system.aliases.owner(alias).isPresent()) {
      return NO_MESSAGE;
    }
    return switch (system.aliases.take(alias).orElse(null)) {
      case Request request
          when request.reply(isolate(isShared ? request.boundary() : null, message)) ->
          SendResult.delivered();
      case Aliases.ToProcess(ProcessCell cell, boolean once) ->
          switch (cell.offerBy(alias, once, isolate(isShared ? cell.boundary() : null, message))) {
            case TAKEN -> SendResult.delivered();
            case FULL, UNWEIGHED -> cell.refuse(alias);
            case CLOSED -> new SendResult.NoSuchProcess(alias);
          };
      case null, default -> new SendResult.NoSuchProcess(alias);
    };
  }
}

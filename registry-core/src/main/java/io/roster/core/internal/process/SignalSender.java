package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.internal.carrier.Carriers;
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

  private final ProcessRuntime system;

  SignalSender(ProcessRuntime system) {
    this.system = system;
  }

  SendResult send(ProcessCell from, Destination to, Object message) {
    Executor executor = executor(from, to);
    if (executor == null) {
      return sendNow(from.pid(), to, message);
    }
    executor.execute(() -> sendNow(from.pid(), to, message));
    return SendResult.delivered();
  }

  SendResult reply(Request request, @Nullable Object value) {
    ProcessCell from = system.liveCurrentCell();
    Executor executor = from == null ? null : from.executor();
    if (executor != null) {
      executor.execute(() -> request.reply(value));
      return SendResult.delivered();
    }
    return request.reply(value)
        ? SendResult.delivered()
        : new SendResult.NoSuchProcess(request.alias());
  }

  Scheduled sendAfter(ProcessCell from, Duration delay, Destination to, Object message) {
    var timed = system.timedSends.prepare(from.pid(), to, message);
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

  SendResult sendNow(Pid from, Destination to, Object message) {
    Carriers.step();
    if (!system.isHere(to)) {
      return system.router.route(from, to, Signal.Message.of(message));
    }
    if (to instanceof Alias alias) {
      return sendToAlias(alias, message);
    }
    if (message == null) {
      return NO_MESSAGE;
    }
    ProcessCell cell = system.receiver(to);
    if (cell != null) {
      switch (cell.offerUser(message, false)) {
        case TAKEN -> {
          return SendResult.delivered();
        }
        case FULL -> {
          if (!from.equals(cell.pid())) {
            return cell.refuse(to);
          }
          // Never reject a message from a process to itself: it would lose its timers.
          cell.offerSystem(message);
          return SendResult.delivered();
        }
        case CLOSED -> {}
      }
    }
    return system
        .movedTo(to)
        .map(moved -> sendNow(from, moved, message))
        .orElseGet(() -> new SendResult.NoSuchProcess(to));
  }

  private SendResult sendToAlias(Alias alias, Object message) {
    if (message == null && system.aliases.owner(alias).isPresent()) {
      return NO_MESSAGE;
    }
    return switch (system.aliases.take(alias).orElse(null)) {
      case Request request when request.reply(message) -> SendResult.delivered();
      case Aliases.ToProcess(ProcessCell cell, boolean once) ->
          switch (cell.offerBy(alias, once, message)) {
            case TAKEN -> SendResult.delivered();
            case FULL -> cell.refuse(alias);
            case CLOSED -> new SendResult.NoSuchProcess(alias);
          };
      case null, default -> new SendResult.NoSuchProcess(alias);
    };
  }
}

package io.roster.node.log.internal.protocol;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogOutcome;
import io.roster.node.log.internal.ReplicatedLog;
import io.roster.node.log.internal.message.LogMessage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A node's commands and barriers. One batch is on its way, and the rest wait for the next. */
final class Proposals {
  private static final int BYTES_MAX = 16 << 20;
  private static final int BATCH_BYTES = 256 * 1024;

  /** Their replies and a window of changes fit in 8 MiB, the lowest {@code message-max}. */
  private static final int BATCH_COMMANDS = 800;

  /** Fewer concurrent requests never wait for each other. */
  private static final int GROUP_MIN = 3;

  private final GroupCommit group = new GroupCommit();
  private final NodeId self;
  private final Queue<Request> waiting = new ArrayDeque<>();
  private final List<Slot> sent = new ArrayList<>();
  private final List<Runnable> invitations = new ArrayList<>();
  private Batch batch;
  private long waitingBytes;

  /** A barrier has no command. */
  record Request(
      @Nullable ByteString command, long sinceNanos, long timeoutNanos, Consumer<LogOutcome> then) {
    int weight() {
      return LogMessage.weight(command == null ? ByteString.EMPTY : command);
    }
  }

  private record Slot(Request request, int reply) {}

  Proposals(NodeId self) {
    this.self = self;
    batch = new Batch(self, 0, List.of());
  }

  void add(Request request) {
    if (request.command != null && request.command.size() > ReplicatedLog.ITEM_BYTES_MAX) {
      request.then.accept(new LogOutcome.Refused("the command is larger than 512 KiB"));
    } else if (waitingBytes + request.weight() > BYTES_MAX) {
      request.then.accept(new LogOutcome.Refused("16 MiB of commands wait for the voters"));
    } else {
      waiting.add(request);
      waitingBytes += request.weight();
    }
  }

  /** The invitation runs when the next batch starts. There is at most one for each request. */
  void shareCommit(Runnable invitation) {
    if (invitations.size() < waiting.size()) {
      invitations.add(invitation);
    }
  }

  /** The batch that somebody still waits for. */
  Optional<Batch> current() {
    return sent.isEmpty() ? Optional.empty() : Optional.of(batch);
  }

  /** How much longer the next batch should wait for further requests. */
  long delayNanos(long nowNanos) {
    return sent.isEmpty() && !waiting.isEmpty() && invitations.isEmpty()
        ? group.delayNanos(waiting.size(), nowNanos)
        : 0;
  }

  /** Returns whether a new batch is now current. */
  boolean startNext(long nowNanos) {
    if (!sent.isEmpty() || waiting.isEmpty()) {
      return false;
    }
    group.started(waiting.size(), nowNanos);
    var commands = new ArrayList<ByteString>();
    long before = waitingBytes;
    while (!waiting.isEmpty()
        && before - waitingBytes < BATCH_BYTES
        && commands.size() < BATCH_COMMANDS) {
      Request request = waiting.remove();
      waitingBytes -= request.weight();
      sent.add(new Slot(request, commands.size()));
      if (request.command != null) {
        commands.add(request.command);
      }
    }
    batch = new Batch(self, batch.number() + 1, commands, !invitations.isEmpty());
    invitations.forEach(Runnable::run);
    invitations.clear();
    return true;
  }

  boolean awaits(Receipt receipt) {
    return receipt.proposer().equals(self) && receipt.number() == batch.number();
  }

  void complete(Receipt receipt, long nowNanos) {
    int requests = sent.size() + waiting.size();
    group.committed(requests < GROUP_MIN ? 0 : requests, nowNanos);
    for (Slot slot : sent) {
      var reply =
          slot.request.command == null ? ByteString.EMPTY : receipt.replies().get(slot.reply);
      slot.request.then.accept(new LogOutcome.Applied(reply));
    }
    sent.clear();
  }

  /** Fails the requests that have waited for their timeout, or for {@code limitNanos}. */
  void expire(long nowNanos, long limitNanos, Supplier<String> cause) {
    Predicate<Request> isOver =
        it -> nowNanos - it.sinceNanos >= Math.min(it.timeoutNanos, limitNanos);
    for (Slot slot : sent) {
      if (isOver.test(slot.request)) {
        slot.request.then.accept(new LogOutcome.Unknown(cause.get()));
      }
    }
    for (Request request : waiting) {
      if (isOver.test(request)) {
        waitingBytes -= request.weight();
        request.then.accept(new LogOutcome.Refused(cause.get()));
      }
    }
    sent.removeIf(it -> isOver.test(it.request));
    waiting.removeIf(isOver);
  }
}

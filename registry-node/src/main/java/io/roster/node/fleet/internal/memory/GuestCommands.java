package io.roster.node.fleet.internal.memory;

import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.NodeId;
import io.roster.node.fleet.internal.memory.MemoryPartitions.Request;
import io.roster.node.fleet.internal.shard.GuestMessage;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryOutcome;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Carries the commands of a guest to its proxy, and their outcomes back. Thread-safe. */
final class GuestCommands {

  /** Further commands are unavailable, and their senders repeat them. */
  static final int PENDING_MAX = 10_000;

  /** While a proxy runs so much for its guests, further commands are unavailable too. */
  static final long RUNNING_BYTES_MAX = 32 << 20;

  /** The heap of a running command, beside its encoded form. */
  private static final long COMMAND_BYTES = 1 << 10;

  /** An overloaded proxy drops an outcome. */
  static final long TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private record Pending(NodeId proxy, long sinceNanos, Consumer<MemoryOutcome> done) {}

  private final MemoryPartitions own;
  private final GuestPartitions.Host host;
  private final Map<Long, Pending> pending = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicLong runningBytes = new AtomicLong();

  GuestCommands(MemoryPartitions own, GuestPartitions.Host host) {
    this.own = own;
    this.host = host;
  }

  // The guest

  /** Returns false if it was not sent. Otherwise {@code done} runs later, and once. */
  boolean send(NodeId proxy, Request request, Consumer<MemoryOutcome> done) {
    if (pending.size() >= PENDING_MAX) {
      return false;
    }
    long id = ids.incrementAndGet();
    pending.put(id, new Pending(proxy, host.nowNanos(), done));
    var command =
        new GuestMessage.Command(id, request.partition(), request.command().toByteString());
    return host.send(proxy, command) || pending.remove(id) == null;
  }

  void onOutcome(GuestMessage.Outcome reply) {
    try {
      complete(reply.id(), MemoryOutcome.parseFrom(reply.outcome()));
    } catch (InvalidProtocolBufferException e) {
      complete(reply.id(), PartitionCalls.failure(Result.UNKNOWN, "invalid outcome: " + e));
    }
  }

  /** Ends the commands that are overdue, and those of the proxies that are lost. */
  void abandon(Predicate<NodeId> isLost) {
    long now = host.nowNanos();
    pending.forEach(
        (id, it) -> {
          if (isLost.test(it.proxy) || now - it.sinceNanos >= TIMEOUT_NANOS) {
            complete(id, PartitionCalls.failure(Result.UNKNOWN, "no reply from node " + it.proxy));
          }
        });
  }

  private void complete(long id, MemoryOutcome outcome) {
    Pending waiting = pending.remove(id);
    if (waiting != null) {
      waiting.done.accept(outcome);
    }
  }

  // The proxy

  /** The guest's view of the members is late, so the proxy checks the quorum for it. */
  void onCommand(NodeId guest, GuestMessage.Command asked) {
    Consumer<MemoryOutcome> reply =
        outcome -> {
          var _ = host.send(guest, new GuestMessage.Outcome(asked.id(), outcome.toByteString()));
        };
    if (!host.mayAcknowledge()) {
      reply.accept(withoutQuorum(Result.UNAVAILABLE));
    } else if (asked.partition() < 0 || asked.partition() >= MemoryPartitions.COUNT) {
      reply.accept(PartitionCalls.failure(Result.UNAVAILABLE, "no partition " + asked.partition()));
    } else if (runningBytes.get() >= RUNNING_BYTES_MAX) {
      reply.accept(PartitionCalls.failure(Result.UNAVAILABLE, "node " + host.self() + " is busy"));
    } else {
      try {
        var request = new Request(asked.partition(), MemoryCommand.parseFrom(asked.command()));
        long bytes = COMMAND_BYTES + asked.command().size();
        runningBytes.addAndGet(bytes);
        own.submit(
            request,
            outcome -> {
              runningBytes.addAndGet(-bytes);
              reply.accept(host.mayAcknowledge() ? outcome : withoutQuorum(Result.UNKNOWN));
            });
      } catch (InvalidProtocolBufferException e) {
        reply.accept(PartitionCalls.failure(Result.UNAVAILABLE, "invalid command: " + e));
      }
    }
  }

  private MemoryOutcome withoutQuorum(Result result) {
    return PartitionCalls.failure(result, "node " + host.self().name() + " has no quorum");
  }
}

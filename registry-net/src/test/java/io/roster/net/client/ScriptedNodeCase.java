package io.roster.net.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.server.CallFailure;
import io.roster.core.time.Timers;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.RenewAll;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.PriorityBlockingQueue;
import org.junit.jupiter.api.Timeout;

/** Gives a test the registry of a client, with a scripted node and clock. */
@Timeout(120)
abstract class ScriptedNodeCase {
  static final Duration WAIT = Duration.ofMinutes(1);
  static final Pid OWNER = new Pid(new NodeId(new NodeName("a"), 1), 1);
  static final Result LOST = new Result.Failure(new CallFailure.Unknown("connection lost"));

  record Due(long nanos, Runnable action) {}

  final Queue<Due> timers = new PriorityBlockingQueue<>(1, Comparator.comparingLong(Due::nanos));
  final List<RegistryRequest> sent = new CopyOnWriteArrayList<>();
  final Map<Class<?>, CompletableFuture<Result>> replies = new ConcurrentHashMap<>();
  final RegistryCalls calls =
      new RegistryCalls(
          (operation, _) -> receive(operation),
          Optional::empty,
          () -> this::moveOn,
          () -> this.nowNanos,
          this::after,
          () -> this.isOnIoThread);
  volatile long nowNanos;
  int moves;
  boolean isOnIoThread;

  Election elect(StubbornLeader leader) {
    replies.put(Acquire.class, completedFuture(reply(new Granted(7, false))));
    Election election = registry().elect("x", Map.of(), Duration.ofSeconds(10), leader);
    assertThat(leader.started).succeedsWithin(WAIT).isEqualTo(7L);
    return election;
  }

  static final class StubbornLeader implements Election.Leader {
    final CompletableFuture<Long> started = new CompletableFuture<>();
    final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    final CompletableFuture<Boolean> mayReturn = new CompletableFuture<>();

    @Override
    public void lead(long token) {
      started.complete(token);
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException e) {
        interrupted.complete(true);
        mayReturn.join();
      }
    }
  }

  void moveOn() {
    moves++;
  }

  Lease open() {
    return registry().lease(Duration.ofSeconds(10));
  }

  ClusterRegistry registry() {
    replies.put(Open.class, completedFuture(reply(new Opened("id", OWNER))));
    return new SessionRegistry(calls, () -> nowNanos, "test");
  }

  private CompletableFuture<Result> receive(Operation operation) {
    try {
      var request = RegistryWire.REQUESTS.decode(((Operation.Registry) operation).request());
      RegistryReply usual =
          request instanceof RenewAll(var ids) && !replies.containsKey(Renew.class)
              ? new Renewed(Collections.nCopies(ids.size(), new Done()))
              : new Done();
      var reply = replies.getOrDefault(request.getClass(), completedFuture(reply(usual)));
      sent.add(request);
      return reply;
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }

  static Result reply(RegistryReply reply) {
    return new Result.Reply("", RegistryWire.REPLIES.encode(reply));
  }

  Timers.Scheduled after(Duration delay, Runnable action) {
    timers.add(new Due(nowNanos + delay.toNanos(), action));
    return () -> false;
  }

  void advance(int seconds) {
    long end = nowNanos + Duration.ofSeconds(seconds).toNanos();
    while (!timers.isEmpty() && timers.element().nanos <= end) {
      nowNanos = timers.element().nanos;
      timers.remove().action.run();
    }
    nowNanos = end;
  }
}

package io.roster.node.leases.internal;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.roster.core.machine.Scheduler;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.leases.internal.protocol.ClientLeaseInput.Open;
import io.roster.node.leases.internal.protocol.ClientLeaseInput.Request;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes new leases and names yield to renewals and failovers. They start in slices, and wait while
 * the node is behind with its renewals. {@link RegistryService} limits their number. Confined to
 * the thread of the leases.
 *
 * <p>A wait for a name passes, because it would lose its place in the line.
 */
final class NewWorkQueue {
  /** So many start before the thread's other tasks get their turn. */
  static final int SLICE = 256;

  static final Duration WAIT_MAX = Duration.ofSeconds(5);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final RegistryReply OVERLOADED =
      LeaseReplies.unavailable("the node is overloaded, and serves renewals first");

  private final Scheduler thread;
  private final BooleanSupplier isBehind;
  private final Consumer<ClientLeaseInput> engine;
  private final BiConsumer<Long, RegistryReply> refuse;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private final Multiset<String> waitingLeases = HashMultiset.create();
  private int started;
  private boolean isResumeDue;

  private record Waiting(long ticket, ClientLeaseInput input, String lease, long sinceNanos) {}

  NewWorkQueue(
      Scheduler thread,
      BooleanSupplier isBehind,
      Consumer<ClientLeaseInput> engine,
      BiConsumer<Long, RegistryReply> refuse) {
    this.thread = thread;
    this.isBehind = isBehind;
    this.engine = engine;
    this.refuse = refuse;
  }

  void submit(long ticket, ClientLeaseInput input) {
    switch (input) {
      case Open it -> add(ticket, input, it.id());
      case Request(_, Acquire it) when it.waitMillis() <= 0 -> add(ticket, input, it.lease());
      // It must not overtake the registration that it undoes.
      case Request(_, Release it) when waitingLeases.contains(it.lease()) ->
          add(ticket, input, it.lease());
      default -> engine.accept(input);
    }
  }

  private void add(long ticket, ClientLeaseInput input, String lease) {
    waiting.add(new Waiting(ticket, input, lease, thread.nowNanos()));
    waitingLeases.add(lease);
    if (!isResumeDue) {
      proceed();
    }
  }

  private void proceed() {
    boolean mustWait = isBehind.getAsBoolean();
    try {
      while (!waiting.isEmpty() && started < SLICE) {
        Waiting next = waiting.getFirst();
        boolean mayStart = !mustWait || next.input instanceof Request(_, Release _);
        if (!mayStart && thread.nowNanos() - next.sinceNanos < WAIT_MAX.toNanos()) {
          return;
        }
        waitingLeases.remove(waiting.removeFirst().lease);
        started++;
        if (mayStart) {
          engine.accept(next.input);
        } else {
          refuse.accept(next.ticket, OVERLOADED);
        }
      }
    } finally { // also if a request has crashed the part
      isResumeDue = !waiting.isEmpty();
      if (isResumeDue) {
        if (mustWait && started < SLICE) {
          thread.after(POLL, this::resume);
        } else {
          thread.execute(this::resume);
        }
      }
    }
  }

  private void resume() {
    started = 0;
    proceed();
  }
}

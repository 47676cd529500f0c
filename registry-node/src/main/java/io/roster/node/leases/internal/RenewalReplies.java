package io.roster.node.leases.internal;

import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Renewed;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.RenewAll;
import io.roster.node.leases.internal.protocol.LeaseReplies;
import io.roster.node.leases.internal.protocol.LeaseTimes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Collects the reply to a {@link RenewAll}. It does not wait for leases that take much longer than
 * the first, such as those that move, and reports an end at once. Thread-safe.
 */
final class RenewalReplies {

  private final Ticker ticker;
  private final Timers timers;
  private final long startNanos;
  private final RegistryReply[] replies;
  private final CompletableFuture<RegistryReply> result = new CompletableFuture<>();
  private int count;

  private RenewalReplies(int size, Ticker ticker, Timers timers) {
    this.ticker = ticker;
    this.timers = timers;
    startNanos = ticker.nowNanos();
    replies = new RegistryReply[size];
    Arrays.fill(replies, new RegistryReply.Pending());
  }

  static CompletableFuture<RegistryReply> collect(
      RenewAll request,
      Function<Renew, CompletableFuture<RegistryReply>> renew,
      Ticker ticker,
      Timers timers) {
    return collectPending(
        request, LeaseReplies.pending(request.leases().size()), renew, ticker, timers);
  }

  /** Renews only the leases that an earlier reply has left {@code Pending}. */
  static CompletableFuture<RegistryReply> collectPending(
      RenewAll request,
      RegistryReply earlier,
      Function<Renew, CompletableFuture<RegistryReply>> renew,
      Ticker ticker,
      Timers timers) {
    if (!(earlier instanceof Renewed(List<RegistryReply> replies))
        || replies.stream().noneMatch(RegistryReply.Pending.class::isInstance)) {
      return CompletableFuture.completedFuture(earlier);
    }
    var all = new RenewalReplies(replies.size(), ticker, timers);
    for (int i = 0; i < replies.size(); i++) {
      int index = i;
      if (replies.get(i) instanceof RegistryReply.Pending) {
        var _ =
            renew
                .apply(new Renew(request.leases().get(i)))
                .thenAccept(reply -> all.add(index, reply));
      } else {
        all.add(i, replies.get(i));
      }
    }
    return all.result;
  }

  private void add(int index, RegistryReply reply) {
    int arrived;
    synchronized (this) {
      replies[index] = reply;
      arrived = ++count;
    }
    if (arrived == replies.length) {
      finish();
    } else if (reply instanceof Failed failed && failed.problem() == Problem.ENDED) {
      finishAfter(0); // with the other replies of its round
    } else if (arrived == 1) {
      // A forwarded renewal takes twice as long, however slow the nodes are.
      finishAfter(LeaseTimes.RENEWAL_GRACE + 2 * (ticker.nowNanos() - startNanos));
    }
  }

  private void finishAfter(long nanos) {
    var timer = timers.after(Duration.ofNanos(nanos), this::finish);
    var _ = result.thenRun(timer::cancel);
  }

  private void finish() {
    result.complete(soFar());
  }

  private synchronized Renewed soFar() {
    return new Renewed(List.of(replies));
  }
}

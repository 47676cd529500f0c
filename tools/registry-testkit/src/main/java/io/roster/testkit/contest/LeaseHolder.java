package io.roster.testkit.contest;

import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.quorum.Quorum;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Asks for a prize through a lease, like a program outside the cluster that reaches only this node.
 * It releases a shared prize after {@code pause}, and keeps any other while the node has the
 * quorum.
 */
record LeaseHolder(OwnerLog log, Prize prize, Duration pause, Runnable onDecided)
    implements ProcessBody {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final String LAPSED = "no renewal in time";

  @Override
  public void run(ProcessContext self) {
    var registry = RegistryService.of(self.system());
    var validUntilNanos = new AtomicLong(System.nanoTime() + TTL.toNanos());
    if (!(registry.open(TTL.toMillis()).join() instanceof Opened(String lease, _))) {
      return;
    }
    BooleanSupplier isValid = () -> System.nanoTime() - validUntilNanos.get() < 0;
    boolean isLock = prize.kind() == Prize.Kind.LOCK;
    var reply = registry.submit(new Acquire(lease, prize.name(), isLock, Map.of(), 0, 0)).join();
    onDecided.run();
    if (reply instanceof Granted(long token, _)) {
      var entry = log.watch(isValid, prize);
      entry.setToken(token);
      entry.confirm();
      self.receive(Void.class, pause);
      var quorum = Quorum.of(self.system());
      while (prize.isLeased() && quorum.isHeld() && isValid.getAsBoolean()) {
        long sentNanos = System.nanoTime();
        if (registry.submit(new Renew(lease)).join() instanceof Done && isValid.getAsBoolean()) {
          validUntilNanos.set(sentNanos + TTL.toNanos());
        }
        self.receive(Void.class, pause);
      }
      String loss = isValid.getAsBoolean() ? Observation.Ownership.QUORUM_LOST : LAPSED;
      entry.end(prize.isLeased() ? loss : Observation.Ownership.RELEASED);
    }
    var _ = registry.submit(new Revoke(lease));
  }
}

package io.roster.testkit.contest;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.net.wire.RegistryRequest.Revoke;
import io.roster.node.internal.registry.RegistryService;
import java.time.Duration;
import java.util.Map;

/**
 * Asks for a prize through a lease, like a program outside the cluster. It releases a shared prize
 * after {@code pause}, and keeps any other until a renewal fails.
 */
record LeaseHolder(OwnerLog log, Prize prize, Duration pause, Runnable onDecided)
    implements ProcessBody {
  private static final Duration TTL = Duration.ofMinutes(10);

  @Override
  public void run(ProcessContext self) {
    var registry = RegistryService.of(self.system());
    if (!(registry.open(TTL.toMillis()) instanceof Opened(String lease, Pid owner))) {
      return;
    }
    var entry = log.watch(self.system(), owner, false, prize);
    boolean isLock = prize.kind() == Prize.Kind.LOCK;
    var reply = registry.submit(new Acquire(lease, prize.name(), isLock, Map.of(), 0, 0)).join();
    onDecided.run();
    if (reply instanceof Granted(long token)) {
      entry.setToken(isLock ? token : 0);
      entry.confirm();
      do {
        self.receive(Void.class, pause);
      } while (prize.isLeased() && registry.submit(new Renew(lease)).join() instanceof Done);
      if (!prize.isLeased()) {
        entry.end(Observation.Ownership.RELEASED);
      }
    }
    var _ = registry.submit(new Revoke(lease));
  }
}

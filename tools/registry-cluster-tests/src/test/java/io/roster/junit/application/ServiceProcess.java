package io.roster.junit.application;

import io.roster.core.identity.Pid;
import io.roster.core.identity.Ref;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.junit.application.Blueprint.Service;
import io.roster.junit.application.Blueprint.Tie;
import io.roster.node.RosterNode;
import io.roster.node.locks.LockResult;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;

/** One run of a {@link Service}. Each second, it takes the claims and ties that it lacks. */
final class ServiceProcess implements GenServer<ProcessContext, ServiceProcess.Message> {

  enum Message {
    TICK,
    ANOTHER_STARTED,
    CRASH
  }

  private final Service service;
  private final RosterNode node;
  private final Journal journal;
  private final Queue<String> lacking;
  private final Map<Ref, Journal.Monitor> monitors = new HashMap<>();

  ServiceProcess(Service service, RosterNode node, Journal journal) {
    this.service = service;
    this.node = node;
    this.journal = journal;
    lacking = new ArrayDeque<>(service.claims());
  }

  @Override
  public Init<ProcessContext> init(ProcessContext self) {
    self.trapExits(service.trapsExits());
    journal.started(service, self.pid());
    // This news takes no link, so it can overtake the name, as a reply can.
    journal
        .living()
        .forEach(it -> journal.systemOf(it.pid()).send(it.pid(), Message.ANOTHER_STARTED));
    takeClaims(self);
    return Init.ok(self);
  }

  @Override
  public Next<ProcessContext> handle(Message message, ProcessContext self) {
    if (message == Message.CRASH) {
      return Next.stop(new ExitReason.Crashed("a crash for the test", null), self);
    }
    for (Tie tie : service.ties()) {
      if (tie.kind() != Tie.Kind.LINK) {
        find(tie, self).ifPresent(it -> monitor(tie, it, self));
      } else if (message == Message.TICK) {
        // With links at the start, two groups could restart each other endlessly.
        find(tie, self).ifPresent(self::link);
      }
    }
    if (message == Message.TICK) {
      takeClaims(self);
    }
    return Next.proceed(self);
  }

  @Override
  public Next<ProcessContext> handleSignal(ServerSignal signal, ProcessContext self) {
    if (signal instanceof ServerSignal.Down(Ref ref, _, ExitReason reason)) {
      journal.reports.add(new Journal.Report(Objects.requireNonNull(monitors.remove(ref)), reason));
    }
    return signal instanceof ServerSignal.Exit(_, ExitReason reason) && service.isSupervised()
        ? Next.stop(reason, self)
        : Next.proceed(self);
  }

  private void takeClaims(ProcessContext self) {
    while (!lacking.isEmpty() && take(lacking.element(), self.pid())) {
      lacking.remove();
    }
    var _ = self.sendAfter(Duration.ofSeconds(1), self.pid(), Message.TICK);
  }

  private boolean take(String claim, Pid self) {
    return claim.startsWith(Claim.LOCK_PREFIX)
        ? node.locks().tryLock(claim.substring(Claim.LOCK_PREFIX.length()))
            instanceof LockResult.Acquired
        : node.names().register(claim, self) instanceof Registration.Registered
            || node.names().whereis(claim).equals(Optional.of(self));
  }

  private Optional<Pid> find(Tie tie, ProcessContext self) {
    return journal.living(tie.target()).stream()
        .filter(it -> journal.wereConnectedSince(journal.step(), it, self.pid()))
        .findFirst()
        .or(() -> node.names().whereis(tie.target()));
  }

  /** While the sides change, a name can rightly lead to another process than {@code target}. */
  private void monitor(Tie tie, Pid target, ProcessContext self) {
    boolean isByName = tie.kind() == Tie.Kind.MONITOR_BY_NAME;
    var monitor = new Journal.Monitor(self.pid(), tie, target, journal.step());
    if (!(isByName && journal.isChanging)
        && monitors.values().stream().noneMatch(it -> it.target().equals(target))) {
      monitors.put(
          isByName ? self.monitor(node.names().via(tie.target())) : self.monitor(target), monitor);
    }
  }
}

package io.roster.testkit.contest;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import io.roster.node.locks.Locks;
import io.roster.testkit.contest.Observation.Outcome;
import io.roster.testkit.contest.Prize.Kind;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/**
 * Asks for names and locks in rounds, which begin at the same moments on all nodes. Each request
 * has its own process. It never looks at the quorum: the node must refuse it or stop it.
 */
final class Contestant {

  private static final Duration ROUND = Duration.ofMillis(200);
  private static final Duration BRIEFLY = Duration.ofMillis(300);
  private static final List<Kind> KINDS = List.of(Kind.NAME, Kind.LOCK);

  private static final int PENDING_KEPT_MAX = 25;

  private final RosterNode node;
  private final int number;
  private final OwnerLog log;

  /** The prizes that a process of this node is asking for or owns. */
  private final Set<Prize> busy = ConcurrentHashMap.newKeySet();

  /** Limits the undecided requests of each purpose and kind, so that a slow machine gets fewer. */
  private final Map<String, Semaphore> pending = new ConcurrentHashMap<>();

  private volatile boolean takesOver;

  private enum Manner {
    RELEASES,
    KEEPS,
    IGNORES_EXITS
  }

  Contestant(RosterNode node, int number, OwnerLog log) {
    this.node = node;
    this.number = number;
    this.log = log;
  }

  void start(int nodes, int names) {
    var keptNames = Prize.kept(Kind.NAME, nodes, names);
    var keptLocks = Prize.kept(Kind.LOCK, nodes, names);
    var _ =
        node.system()
            .spawn(
                self -> {
                  if (number == 1) {
                    Prize.kept(Kind.WORKER, nodes, names).forEach(this::declare);
                  }
                  while (true) {
                    Thread.sleep(ROUND.minusNanos(System.nanoTime() % ROUND.toNanos()));
                    askForKept(keptNames, nodes);
                    askForKept(keptLocks, nodes);
                    long round = System.nanoTime() / ROUND.toNanos();
                    askForBrief(round);
                    askForHomes(round, nodes);
                  }
                });
  }

  /** Until this call, the node asks only for its share of the kept names and locks. */
  void takeOver() {
    takesOver = true;
  }

  private void declare(Prize worker) {
    var _ =
        node.fleet()
            .startAsync(new ProcessName(worker.name()), ContestModule.WORKER_TYPE, worker.name());
  }

  private void askForKept(List<Prize> prizes, int nodes) {
    var locked = node.locks().list().stream().map(Locks.Info::name).toList();
    for (int index = 0; index < prizes.size(); index++) {
      var prize = prizes.get(index);
      boolean looksFree =
          !locked.contains(prize.name()) && node.names().whereis(prize.name()).isEmpty();
      if (looksFree && (takesOver || index % nodes == number - 1)) {
        ask("kept", prize, index / nodes % 2 == 0 ? Manner.KEEPS : Manner.IGNORES_EXITS);
      }
    }
  }

  private void askForBrief(long round) {
    for (var kind : KINDS) {
      ask("shared", new Prize(kind, "shared"), Manner.RELEASES);
      // In every second round the node has no rival, so that a slow node also gets its turn.
      var suffix = round % 2 == 0 ? "" : "-n" + number;
      ask("new" + suffix, Prize.fresh(kind, round + suffix), Manner.RELEASES);
    }
  }

  /*
   * Each node keeps a name and a lock that the others only borrow, with gaps. So it gets them back
   * after a heal, and has something to lose in every cut of a flapping network.
   */
  private void askForHomes(long round, int nodes) {
    for (int home = 1; home <= nodes; home++) {
      for (var kind : KINDS) {
        var prize = new Prize(kind, "home-n" + home);
        if (home == number) {
          ask("home", prize, Manner.KEEPS);
        } else if (round % 3 == 0) {
          ask(prize.name(), prize, Manner.RELEASES);
        }
      }
    }
  }

  private void ask(String purpose, Prize prize, Manner manner) {
    int limit = purpose.equals("kept") ? PENDING_KEPT_MAX : 1;
    var slots = pending.computeIfAbsent(purpose + " " + prize.kind(), _ -> new Semaphore(limit));
    if (busy.contains(prize) || !slots.tryAcquire()) {
      return;
    }
    busy.add(prize);
    var decided = new CompletableFuture<Boolean>();
    var _ = decided.thenRun(slots::release);
    // Leases and processes compete for the shared prizes.
    boolean usesLease = prize.isLeased() || (purpose.equals("shared") && number % 2 == 0);
    var pid =
        node.system()
            .spawn(
                usesLease
                    ? new LeaseHolder(log, prize, BRIEFLY, () -> decided.complete(true))
                    : self -> compete(self, prize, manner, decided));
    node.system()
        .whenExited(
            pid,
            _ -> {
              decided.complete(true);
              busy.remove(prize);
            });
  }

  private void compete(
      ProcessContext self, Prize prize, Manner manner, CompletableFuture<Boolean> decided) {
    self.trapExits(manner == Manner.IGNORES_EXITS);
    var entry = log.watch(self, prize);
    long from = System.nanoTime();
    var outcome = prize.kind() == Kind.LOCK ? lock(prize, entry) : register(prize, self);
    if (outcome == Outcome.GRANTED) {
      entry.confirm();
    }
    decided.complete(true);
    if (prize.isFresh()) {
      System.out.println(
          new Observation.Request(number, from, System.nanoTime(), prize.kind(), outcome).toLine());
    }
    if (outcome != Outcome.GRANTED) {
      return;
    }
    while (manner != Manner.RELEASES) {
      self.receive();
    }
    self.receive(Void.class, BRIEFLY);
    entry.end(Observation.Ownership.RELEASED);
  }

  private Outcome register(Prize prize, ProcessContext self) {
    return switch (node.names().register(prize.name(), self.pid())) {
      case Registration.Registered _ -> Outcome.GRANTED;
      case Registration.AlreadyRegistered _ -> Outcome.TAKEN;
      case Registration.Refused _ -> Outcome.REFUSED;
      case Registration.Unknown _, Registration.NotAlive _ -> Outcome.UNKNOWN;
    };
  }

  private Outcome lock(Prize prize, OwnerLog.Entry entry) {
    return switch (node.locks().tryLock(prize.name())) {
      case LockResult.Acquired<HeldLock>(HeldLock lock) -> {
        entry.setToken(lock.token());
        yield Outcome.GRANTED;
      }
      case LockResult.Busy<HeldLock> _ -> Outcome.TAKEN;
      case LockResult.Unavailable<HeldLock> _ -> Outcome.REFUSED;
    };
  }
}

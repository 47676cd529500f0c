package io.roster.testkit.mail;

import static io.roster.testkit.mail.BankAudit.expect;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.testkit.mail.SimBankCall.Kind;
import io.roster.testkit.mail.SimBankCall.Order;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A bank of a few accounts: a fenced store, a network, clocks, callers and an operator. */
final class MailSim {

  enum Fault {
    CRASH,
    PAUSE,
    EVICTION,
    UNKNOWN_WRITES,
    LOSS,
    DUPLICATES,
    DELAYS,
    THROWS
  }

  static final int NODES = 3;
  static final int LATENCY_MILLIS = 10;

  private static final int ACCOUNTS = 4;
  private static final long BALANCE = 20;
  private static final long START_MILLIS = 1_800_000_000_000L;

  /** Longer than a deleted row lasts. */
  private static final int DELAY_MILLIS_MAX = 300_000;

  private static final List<Kind> KINDS =
      List.of(Kind.PAY, Kind.PAY, Kind.PAY, Kind.PAY, Kind.PAY_LATER, Kind.STANDING, Kind.CLOSE);

  private record Listener(Consumer<Object> onAnswer, Runnable onLost) {}

  /** A stored row, with what a store indexes of it. */
  private record Stored(ByteString bytes, long dueMillis, List<DeadLetter> dead) {}

  final RandomGenerator random;
  final Traits<Long> traits;
  final BankAudit audit;

  /** By node and account: the numbers of the calls that are not over. */
  final Map<List<Integer>, NavigableSet<Long>> pending = new HashMap<>();

  private final Simulation simulation;
  private final ProcessSystem system;
  private final long[] clockOffsets = new long[NODES];
  private final Multiset<Fault> faults = EnumMultiset.create(Fault.class);
  private final Map<Integer, Stored> rows = new TreeMap<>();

  /** The processes that get messages. */
  private final Map<Integer, SimAccount> running = new TreeMap<>();

  /** The processes that may write: the last one that has loaded each row. */
  private final Map<Integer, SimAccount> ownerships = new HashMap<>();

  private final Map<Alias, Listener> listeners = new HashMap<>();
  private final List<Object> packed = new ArrayList<>();
  private final List<SimBankCall> calls = new ArrayList<>();
  private long lastId;
  private long jumpMillis;
  private boolean isCalm;

  /** {@code system} only makes reply addresses. */
  MailSim(Simulation simulation, ProcessSystem system) {
    this.simulation = simulation;
    this.system = system;
    random = simulation.fork();
    var kept = oneIn(2) ? Duration.ofSeconds(70) : Duration.ofDays(1);
    traits =
        new Traits<>(
            Optional.of(kept),
            false,
            oneIn(2) ? 2 : 100,
            new Traits.Retries(3, Duration.ofMillis(50)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            false,
            true,
            1,
            Map.of());
    audit = new BankAudit(kept.toMillis());
    for (int node = 1; node < NODES; node++) {
      clockOffsets[node] = oneIn(2) ? Mail.SKEW_MILLIS - 1 : random.nextLong(Mail.SKEW_MILLIS);
    }
    for (int account = 0; account < ACCOUNTS; account++) {
      store(account, SimAccount.rowOf(Mail.NONE, Optional.of(BALANCE)), List.of());
    }
    call();
    scan();
  }

  // Time and chance

  long millis() {
    return simulation.nowNanos() / 1_000_000;
  }

  long clockMillis(int node) {
    return START_MILLIS + millis() + jumpMillis + clockOffsets[node];
  }

  void after(long millis, Runnable action) {
    simulation.after(Duration.ofMillis(millis), action);
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  long nextId() {
    return ++lastId;
  }

  // Faults

  /** Whether the fault strikes this time. */
  boolean has(Fault fault) {
    return faults.contains(fault) && oneIn(4);
  }

  boolean isCalm() {
    return isCalm;
  }

  Runnable inject(FaultSchedule.Fault<Fault> fault) {
    var process = Optional.ofNullable(running.get(fault.which() % ACCOUNTS));
    switch (fault.kind()) {
      case CRASH -> process.ifPresent(SimAccount::crash);
      case PAUSE -> process.ifPresent(it -> it.pause(delayMillis()));
      case EVICTION -> process.ifPresent(it -> it.passivate(true));
      default -> {}
    }
    faults.add(fault.kind());
    return () -> faults.remove(fault.kind());
  }

  private long delayMillis() {
    return random.nextInt(oneIn(2) ? 3_000 : DELAY_MILLIS_MAX);
  }

  // The network

  /** A caller learns that its connection is lost, although the message may still arrive. */
  void transmit(boolean mayDuplicate, Runnable arrive, Runnable onLost) {
    if (mayDuplicate && has(Fault.DUPLICATES)) {
      after(delayMillis(), arrive);
    }
    if (has(Fault.LOSS)) {
      after(LATENCY_MILLIS, onLost);
    } else if (has(Fault.DELAYS)) {
      after(LATENCY_MILLIS, onLost);
      after(delayMillis(), arrive);
    } else {
      after(random.nextInt(LATENCY_MILLIS), arrive);
    }
  }

  void deliver(int account, Object message) {
    simulation.note(() -> "account %d gets %s".formatted(account, message));
    running.computeIfAbsent(account, this::open).deliver(message);
  }

  /** An address that takes one answer. */
  Alias listen(Consumer<Object> onAnswer, Runnable onLost) {
    var alias = new Alias(system.node(), nextId());
    listeners.put(alias, new Listener(onAnswer, onLost));
    return alias;
  }

  <R> ReplyTo<R> replyTo(Alias alias) {
    return ReplyTo.of(system, alias);
  }

  void answer(Alias to, Object reply) {
    simulation.note(() -> "%s is sent %s".formatted(to, reply));
    transmit(true, () -> take(to).ifPresent(it -> it.onAnswer.accept(reply)), () -> lose(to));
  }

  void lose(Alias alias) {
    take(alias).ifPresent(it -> it.onLost.run());
  }

  void revoke(Alias alias) {
    listeners.remove(alias);
  }

  private Optional<Listener> take(Alias alias) {
    return Optional.ofNullable(listeners.remove(alias));
  }

  Packed pack(Object message) {
    packed.add(message);
    return new Packed("index", Ints.toByteArray(packed.size() - 1));
  }

  Object unpack(Packed message) {
    return packed.get(Ints.fromByteArray(message.value()));
  }

  // The store

  private SimAccount open(int account) {
    var row = Optional.ofNullable(rows.get(account)).map(it -> RowBytes.decode(it.bytes));
    var process = new SimAccount(this, account, row);
    ownerships.put(account, process);
    return process;
  }

  void onGone(SimAccount process) {
    running.remove(process.id, process);
  }

  /** Returns false if the process is fenced. */
  boolean commit(SimAccount process, Optional<RowBytes> row, List<DeadLetter> dead) {
    if (!process.equals(ownerships.get(process.id))) {
      return false;
    }
    simulation.note(
        () -> "account %d stores %s".formatted(process.id, row.map(SimAccount::balanceOf)));
    row.ifPresentOrElse(it -> store(process.id, it, dead), () -> rows.remove(process.id));
    return true;
  }

  private void store(int account, RowBytes row, List<DeadLetter> dead) {
    ByteString bytes = row.encode();
    rows.put(account, new Stored(bytes, RowBytes.indexOf(bytes).dueMillis(), dead));
  }

  /** Passivates idle accounts and starts those that are due. An operator retries dead letters. */
  private void scan() {
    List.copyOf(running.values()).forEach(process -> process.passivate(false));
    rows.forEach(
        (account, row) -> {
          if (row.dueMillis != 0
              && row.dueMillis <= clockMillis(0)
              && !running.containsKey(account)) {
            deliver(account, new MailMessage.Poke(nobody()));
          }
          for (DeadLetter letter : row.dead) {
            var retry = new MailMessage.Decision(nobody(), letter.id(), true);
            transmit(true, () -> deliver(account, retry), () -> {});
          }
        });
    after(millis() < 20_000 ? 700 : 10_000, this::scan);
  }

  private ReplyTo<MailMessage.Answer> nobody() {
    return replyTo(new Alias(system.node(), nextId()));
  }

  // The users

  private void call() {
    if (isCalm) {
      return;
    }
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    int from = kind == Kind.CLOSE ? random.nextInt(1, ACCOUNTS) : random.nextInt(ACCOUNTS);
    String key = oneIn(5) ? "key " + calls.size() : "";
    var order = new Order(kind, from, random.nextInt(ACCOUNTS), 1 + random.nextInt(8), key);
    start(order);
    if (!key.isEmpty()) {
      after(random.nextInt(500), () -> start(order));
    }
    after(random.nextInt(160), this::call);
  }

  private void start(Order order) {
    calls.add(new SimBankCall(this, calls.size() + 1, order));
    calls.getLast().start();
  }

  // The end

  /** Stops the callers, waits until every late message has arrived, and checks the books. */
  void settleAndCheck() {
    isCalm = true;
    simulation.runFor(Duration.ofMillis(3L * DELAY_MILLIS_MAX));
    calls.forEach(call -> call.check(audit));
    audit.checkNothingIsPending();
    long money = 0;
    for (Stored stored : rows.values()) {
      RowBytes row = RowBytes.decode(stored.bytes);
      expect(!Mail.decode(row.mail()).hasMessages(), "no message left in a row", row);
      money += SimAccount.balanceOf(row);
    }
    expect(money == ACCOUNTS * BALANCE, "as much money as before", money);
  }

  void checkDeletedRowsGoWithin(Duration time) {
    jumpMillis += time.toMillis();
    simulation.runFor(Duration.ofMinutes(1));
    rows.forEach(
        (account, row) -> expect(!RowBytes.isDeleted(row.bytes), "no deleted row", account));
  }
}

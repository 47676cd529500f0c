package io.roster.testkit.shards;

import static io.roster.testkit.shards.BankAudit.expect;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.roster.core.identity.Alias;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.testkit.shards.SimAccount.Order;
import io.roster.testkit.shards.SimBankCall.Kind;
import io.roster.testkit.sim.FaultSchedule;
import io.roster.testkit.sim.Simulation;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A bank of a few accounts on a {@link ShardsSim}, with clients, their network and an operator. */
final class MailSim {

  /** Those beside the faults of the cluster. */
  enum Fault {
    EVICTION,
    LOSS,
    DUPLICATES,
    DELAYS,
    THROWS
  }

  static final int CLIENTS = 3;
  static final List<ProcessName> ACCOUNTS =
      IntStream.range(0, 4).mapToObj(i -> new ProcessName(ShardsSim.PER_ID + "/" + i)).toList();

  private static final int LATENCY_MILLIS = 10;
  private static final long BALANCE = 20;
  private static final WorkerType<Long, SimAccount.Message, String> TYPE =
      WorkerType.perId(ShardsSim.PER_ID, SimAccount.class, SimAccount::new)
          .withIdleTimeout(Duration.ofMillis(500))
          .withRetries(3, Duration.ofMillis(50));

  /** Longer than a deleted row lasts. */
  private static final int DELAY_MILLIS_MAX = 300_000;

  private static final List<Kind> KINDS =
      List.of(Kind.PAY, Kind.PAY, Kind.PAY, Kind.PAY, Kind.PAY_LATER, Kind.STANDING, Kind.CLOSE);

  private record Listener(Consumer<Object> onAnswer, Runnable onLost) {}

  final RandomGenerator random;
  final WorkerType<Long, SimAccount.Message, String> type;
  final BankAudit audit;

  /** By client and account: the numbers of the calls that are not over. */
  final Map<List<Integer>, NavigableSet<Long>> pending = new HashMap<>();

  private final Simulation simulation;
  private final ShardsSim cluster;
  private final long[] clockOffsets = new long[CLIENTS];
  private final Multiset<Fault> faults = EnumMultiset.create(Fault.class);
  private final Map<Alias, Listener> listeners = new HashMap<>();
  private final List<RoutedEnvelope> releases = new ArrayList<>();
  private final List<SimBankCall> calls = new ArrayList<>();
  private long lastId;
  private boolean isCalm;

  MailSim(ShardsSim cluster) {
    this.cluster = cluster;
    simulation = cluster.simulation;
    random = simulation.fork();
    var kept = oneIn(2) ? Duration.ofSeconds(70) : Duration.ofDays(1);
    type = TYPE.withExactlyOnce(kept).withOutboxMax(oneIn(2) ? 2 : 100);
    audit = new BankAudit(kept.toMillis());
    for (int client = 1; client < CLIENTS; client++) {
      clockOffsets[client] = oneIn(2) ? Mail.SKEW_MILLIS - 1 : random.nextLong(Mail.SKEW_MILLIS);
    }
    cluster.bank = this;
    for (int account = 0; account < ACCOUNTS.size(); account++) {
      start(new Order(Kind.DEPOSIT, account, account, BALANCE, ""));
    }
    var _ =
        simulation.runUntil(
            "deposited",
            Duration.ofSeconds(10),
            () -> calls.stream().allMatch(it -> audit.isApplied(it.number)));
    call();
    scan();
  }

  // Time and chance

  long millis() {
    return cluster.clock.nowNanos() / 1_000_000;
  }

  long clockMillis(int client) {
    return cluster.clock.wallMillis() + clockOffsets[client];
  }

  void after(long millis, Runnable action) {
    var _ = cluster.clock.after(Duration.ofMillis(millis), action);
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

  /** Takes a {@link Fault} or a {@link ShardsSim.Kind}. */
  Runnable inject(FaultSchedule.Fault<?> fault) {
    if (!(fault.kind() instanceof Fault kind)) {
      return cluster.inject(
          new FaultSchedule.Fault<>(
              (ShardsSim.Kind) fault.kind(), 0, 0, fault.which(), fault.other()));
    }
    if (kind == Fault.EVICTION) {
      cluster.processes().forEach(it -> it.node.run(it.activation::evict));
    }
    faults.add(kind);
    return () -> faults.remove(kind);
  }

  private long delayMillis() {
    return random.nextInt(oneIn(2) ? 3_000 : DELAY_MILLIS_MAX);
  }

  // The network

  /** A caller learns that its connection is lost, although the message may still arrive. */
  private void transmit(boolean mayDuplicate, Runnable arrive, Runnable onLost) {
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

  /** Sends a message through any node. A cast has no {@code caller}. */
  void send(ProcessName to, Object message, @Nullable Alias caller, boolean mayDuplicate) {
    transmit(mayDuplicate, () -> route(to, message, caller), () -> lose(caller));
  }

  private void route(ProcessName to, Object message, @Nullable Alias caller) {
    List<SimShardNode> nodes = cluster.nodes();
    if (nodes.isEmpty()) {
      lose(caller);
      return;
    }
    SimShardNode node = nodes.get(random.nextInt(nodes.size()));
    simulation.note(() -> "%s sends %s to %s".formatted(node, message, to));
    var envelope =
        new RoutedEnvelope(node, to, ShardEnvelope.Kind.MESSAGE, caller != null) {
          @Override
          Object body() {
            return message;
          }

          @Override
          public void fail(CallFailure failure) {
            if (caller != null) {
              answer(
                  caller,
                  message instanceof OnceCall
                      ? new OnceCall.Failed(false, failure.toString())
                      : Answer.BUSY);
            }
          }
        };
    node.run(() -> node.router.send(ShardsSim.shardOf(to), envelope));
    if (caller == null) {
      releases.add(envelope);
    } else {
      monitor(envelope, caller, 4 * LATENCY_MILLIS);
    }
  }

  private void monitor(RoutedEnvelope call, Alias caller, int delayMillis) {
    if (call.isLost()) {
      after(LATENCY_MILLIS, () -> lose(caller)); // no exit overtakes a reply
    } else if (listeners.containsKey(caller)) {
      after(delayMillis, () -> monitor(call, caller, Math.min(2 * delayMillis, 10_000)));
    }
  }

  void post(
      ProcessName to,
      Function<ReplyTo<Answer>, ? extends MailMessage> build,
      Consumer<Answer> done) {
    Alias alias = listen(it -> done.accept((Answer) it), () -> done.accept(Answer.BUSY));
    after(2_000, () -> lose(alias));
    send(to, build.apply(replyTo(alias)), alias, true);
  }

  /** An address that takes one answer. */
  Alias listen(Consumer<Object> onAnswer, Runnable onLost) {
    var alias = new Alias(SimPorts.SYSTEM.node(), nextId());
    listeners.put(alias, new Listener(onAnswer, onLost));
    return alias;
  }

  <R> ReplyTo<R> replyTo(Alias alias) {
    return ReplyTo.of(SimPorts.SYSTEM, alias);
  }

  void answer(Alias to, Object reply) {
    if (reply instanceof SimAccount.Outcome(int call, boolean isApplied) && isApplied) {
      expect(audit.isApplied(call), "no reply before its write", reply);
    }
    simulation.note(() -> "%s is sent %s".formatted(to, reply));
    transmit(true, () -> take(to).ifPresent(it -> it.onAnswer.accept(reply)), () -> lose(to));
  }

  void lose(@Nullable Alias alias) {
    take(alias).ifPresent(it -> it.onLost.run());
  }

  void revoke(Alias alias) {
    listeners.remove(alias);
  }

  private Optional<Listener> take(@Nullable Alias alias) {
    return Optional.ofNullable(listeners.remove(alias));
  }

  // The store

  void onDeadLetter(DeadLetter letter) {
    try {
      var credit = (SimAccount.Credit) SimPorts.CODEC.unpack(letter.message());
      audit.onDeadLetter(credit.from(), credit.to(), credit.id());
    } catch (CodecException e) {
      throw new AssertionError(e);
    }
  }

  private Optional<RowBytes> rowOf(ProcessName account) {
    var load = new WorkerStore.Load(Ownership.unopened(ShardsSim.shardOf(account)), account, false);
    return cluster.database.load(List.of(load)).getFirst().state().map(RowBytes::decode);
  }

  private Mail mailOf(ProcessName account) {
    return rowOf(account).map(row -> Mail.decode(row.mail())).orElse(Mail.NONE);
  }

  private long balanceOf(ProcessName account) {
    Optional<StateSnapshot> state = rowOf(account).flatMap(StateSnapshot::of);
    try {
      return state.isEmpty() ? 0 : SimPorts.CODEC.decodeState(type, state.get());
    } catch (CodecException e) {
      throw new AssertionError(e);
    }
  }

  /** Starts the idle accounts that are due. An operator retries dead letters. */
  private void scan() {
    var types = Set.of(type.alias());
    for (var due :
        cluster.database.due(types, WorkerStore.Due.START, Long.MAX_VALUE, ACCOUNTS.size())) {
      var account = new ProcessName(due.name());
      for (SimShardNode node : cluster.nodes()) {
        if (due.millis() <= node.wallMillis()
            && node.shards
                .find(ShardsSim.shardOf(account))
                .filter(it -> it.find(account).isEmpty())
                .isPresent()) {
          post(account, MailMessage.Poke::new, _ -> {});
        }
      }
    }
    for (ProcessName account : cluster.database.labelled(Labels.DEAD, "", ACCOUNTS.size())) {
      for (DeadLetter letter : mailOf(account).dead()) {
        post(account, reply -> new MailMessage.Decision(reply, letter.id(), true), _ -> {});
      }
    }
    after(millis() < 20_000 ? 700 : 10_000, this::scan);
  }

  // The users

  private void call() {
    if (isCalm) {
      return;
    }
    Kind kind = KINDS.get(random.nextInt(KINDS.size()));
    int from =
        kind == Kind.CLOSE ? random.nextInt(1, ACCOUNTS.size()) : random.nextInt(ACCOUNTS.size());
    String key = oneIn(5) ? "key " + calls.size() : "";
    var order = new Order(kind, from, random.nextInt(ACCOUNTS.size()), 1 + random.nextInt(8), key);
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
    cluster.awaitCalm();
    fastForward(3L * DELAY_MILLIS_MAX);
    audit.checkNothingIsPending();
    calls.forEach(call -> call.check(audit));
    ACCOUNTS.stream()
        .map(this::mailOf)
        .forEach(mail -> expect(!mail.hasMessages(), "no message left in a row", mail));
    long money = ACCOUNTS.stream().mapToLong(this::balanceOf).sum();
    expect(money == ACCOUNTS.size() * BALANCE, "as much money as before", money);
  }

  /** Whether an account has closed with a release in its mailbox, which drops that cast. */
  boolean hasDroppedRelease() {
    return releases.stream()
        .anyMatch(
            it ->
                !it.isTaken
                    && it.receiver != null
                    && it.receiver.exitReason instanceof ExitReason.Normal);
  }

  void checkDeletedRowsGoWithin(Duration time) {
    cluster.clock.skip(time);
    fastForward(60_000);
    for (ProcessName account : ACCOUNTS) {
      rowOf(account).ifPresent(row -> expect(row.state().isPresent(), "no deleted row", account));
    }
  }

  private void fastForward(long millis) {
    for (long end = millis() + millis; millis() < end; ) {
      simulation.runFor(Duration.ofMillis(LATENCY_MILLIS));
      if (cluster.processes().stream().allMatch(SimProcess::isIdle)) {
        cluster.clock.skipToNextTimer();
      }
    }
  }
}

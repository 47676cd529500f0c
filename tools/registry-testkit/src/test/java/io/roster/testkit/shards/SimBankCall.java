package io.roster.testkit.shards;

import static io.roster.testkit.shards.BankAudit.expect;

import io.roster.core.identity.Alias;
import io.roster.net.internal.mail.OnceCall;
import io.roster.testkit.shards.SimAccount.Order;
import io.roster.testkit.shards.SimAccount.Outcome;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One call with all its attempts. Like a node, it repeats only after it has lost the worker. */
final class SimBankCall {

  enum Kind {
    DEPOSIT,
    PAY,
    /** A timer pays, and then replies. */
    PAY_LATER,
    /** A repeating timer pays three times. */
    STANDING,
    /** The account sends its balance to the first one, and deletes itself. */
    CLOSE
  }

  private static final long PATIENT_MILLIS = 600_000;

  final int number;
  final Order order;
  private final MailSim world;
  private final int client;
  private final NavigableSet<Long> pending;
  private final List<Long> open;
  private final long floor;
  private final long timeoutMillis;
  private final long deadlineMillis;
  private @Nullable Alias address;
  private boolean mayHaveRun;
  private int losses;
  private boolean isOver;
  private @Nullable Object answer;

  SimBankCall(MailSim world, int number, Order order) {
    this.world = world;
    this.number = number;
    this.order = order;
    client = world.random.nextInt(MailSim.CLIENTS);
    pending = world.pending.computeIfAbsent(List.of(client, order.from()), _ -> new TreeSet<>());
    open = pending.stream().limit(2).toList();
    Long next = open.isEmpty() ? null : pending.higher(open.getLast());
    floor = next == null ? number : next;
    pending.add((long) number);
    timeoutMillis = world.oneIn(5) ? 1_000 : PATIENT_MILLIS;
    deadlineMillis = world.clockMillis(client) + timeoutMillis;
  }

  void start() {
    world.after(timeoutMillis, this::end);
    attempt();
  }

  private void attempt() {
    if (isOver) {
      return;
    }
    Alias alias = world.listen(this::onAnswer, this::onLost);
    address = alias;
    var call =
        new OnceCall(
            client,
            number,
            floor,
            open,
            deadlineMillis,
            mayHaveRun,
            order.key(),
            order,
            world.replyTo(alias),
            0);
    // The transport repeats nothing, and a first attempt relies on that.
    world.send(MailSim.ACCOUNTS.get(order.from()), call, alias, mayHaveRun);
    if (world.has(MailSim.Fault.LOSS)) {
      world.after(world.random.nextInt(300), () -> world.lose(alias));
    }
  }

  private void onLost() {
    mayHaveRun = true;
    losses++;
    world.after(world.random.nextInt(200 * losses), this::attempt);
  }

  private void onAnswer(Object reply) {
    if (mayHaveRun && reply instanceof OnceCall.Failed failed && !failed.hasRun()) {
      onLost();
    } else {
      answer = reply;
      end();
    }
  }

  private void end() {
    isOver = true;
    pending.remove((long) number);
    if (address != null) {
      world.revoke(address);
    }
  }

  /** Compares what the caller has heard with what is stored. */
  void check(BankAudit audit) {
    boolean isApplied = audit.isApplied(number);
    switch (answer) {
      case null -> expect(timeoutMillis < PATIENT_MILLIS, "an answer for a patient caller", this);
      case Outcome outcome -> {
        expect(audit.isApplied(outcome.call()) == outcome.isApplied(), "a true reply", this);
        expect(outcome.call() == number || !isApplied, "no effect after a replay by key", this);
      }
      case OnceCall.Failed failed when !failed.hasRun() ->
          expect(!isApplied, "no effect of a refused call", this);
      case OnceCall.Failed failed when failed.detail().contains(SimAccount.THROWN) ->
          expect(!isApplied, "no effect of a call whose handler has thrown", this);
      default -> expect(order.kind() == Kind.PAY_LATER, "no missing reply unless it is owed", this);
    }
  }

  @Override
  public String toString() {
    return "call %d %s, answer %s".formatted(number, order, answer);
  }
}

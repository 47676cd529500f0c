package io.roster.testkit.mail;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.testkit.mail.SimBankCall.Order;
import io.roster.testkit.mail.SimBankCall.Outcome;
import io.roster.worker.internal.Traits;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One process of an account: a real {@link DurableMailbox}, with a model of the process and the
 * slot around it. It has one write in flight, and its output waits for that write.
 */
final class SimAccount implements DurableMailbox.Host {

  static final String THROWN = "the handler has thrown";

  private static final long PERIOD_MILLIS = 300;

  private record Credit(long id, int from, long amount) {}

  private record Deferred(int call, Order order, Alias caller) {}

  private record Tick(String key, Order order, long lastMillis) {}

  final int id;
  private final MailSim world;
  private final BankAudit audit;
  private final int node;
  private final DurableMailbox mailbox = new DurableMailbox(this);
  private final Deque<Object> queue = new ArrayDeque<>();

  /** The callers who monitor this process. */
  private final List<Alias> callers = new ArrayList<>();

  // Since the last write began.
  private List<Runnable> output = new ArrayList<>();
  private List<Runnable> facts = new ArrayList<>();

  private long balance;
  private boolean isDeleted;
  private boolean isWriting;
  private boolean isEnding;
  private boolean deletes;
  private boolean isDead;
  private boolean isStepSet;
  private long alarmMillis;
  private long pausedUntilMillis;

  SimAccount(MailSim world, int id, Optional<RowBytes> row) {
    this.world = world;
    this.id = id;
    audit = world.audit;
    node = world.random.nextInt(MailSim.NODES);
    row.ifPresent(it -> mailbox.load(Mail.decode(it.mail())));
    isDeleted = row.flatMap(RowBytes::state).isEmpty();
    balance = row.map(SimAccount::balanceOf).orElse(0L);
  }

  static long balanceOf(RowBytes row) {
    return row.state().map(state -> Long.parseLong(state.toStringUtf8())).orElse(0L);
  }

  static RowBytes rowOf(Mail mail, Optional<Long> balance) {
    return new RowBytes(
        mail.dueMillis(balance.isEmpty()),
        List.of(),
        1,
        ByteString.EMPTY,
        mail.encode(),
        balance.map(amount -> ByteString.copyFromUtf8(amount.toString())));
  }

  // The process

  void deliver(Object message) {
    if (message instanceof OnceCall call) {
      callers.add(call.replyTo().alias());
    }
    queue.add(message);
    wake();
  }

  private void run(long delayMillis, Runnable task) {
    world.after(
        delayMillis,
        () -> {
          if (world.millis() < pausedUntilMillis) {
            run(pausedUntilMillis - world.millis(), task);
          } else if (!isDead) {
            task.run();
            wake();
          }
        });
  }

  private void wake() {
    if (isStepSet || isEnding || isDead) {
      return;
    }
    long due = mailbox.handlerMillis();
    if (!queue.isEmpty() || mailbox.hasSends() || (due != 0 && due <= nowMillis())) {
      isStepSet = true;
      run(world.random.nextInt(3), this::step);
    } else if (due != 0 && due != alarmMillis) {
      alarmMillis = due;
      run(due - nowMillis(), () -> {});
    }
  }

  /** Ends a process that has nothing to do. A deleted row goes when its time has come. */
  void passivate(boolean isForced) {
    long due = mailbox.mail().dueMillis(false);
    boolean isIdle = queue.isEmpty() && (isForced || due == 0 || due > nowMillis() + 3_000);
    if (isIdle && !isEnding && !isDead) {
      isEnding = true;
      deletes = isDeleted;
      write();
    }
  }

  /** Another process takes over, and this one continues later as if nothing had happened. */
  void pause(long millis) {
    pausedUntilMillis = world.millis() + millis;
    disown();
  }

  /** Its write may still reach the store. */
  void crash() {
    isDead = true;
    disown();
  }

  private void disown() {
    world.onGone(this);
    callers.forEach(world::lose);
  }

  // Steps

  private void step() {
    isStepSet = false;
    if (isEnding) {
      return;
    }
    Optional<Packed> due = mailbox.takeDue();
    if (due.isPresent()) {
      serve(world.unpack(due.get()), mailbox.dueTime().isEmpty());
    }
    switch (isEnding ? null : queue.poll()) {
      case OnceCall call when mailbox.admit(call, isDeleted) -> serve(call, false);
      case Post post when mailbox.admit(post) -> serve(world.unpack(post.message()), false);
      case Release release -> {
        mailbox.onRelease(release);
        if (due.isEmpty() && !mailbox.hasSends()) {
          return;
        }
      }
      case MailMessage.Decision decision -> mailbox.onDecision(decision);
      case null, default -> {}
    }
    mailbox.send();
    output.add(() -> {});
    write();
  }

  private void serve(Object message, boolean isLetter) {
    long before = balance;
    int outputs = output.size();
    int known = facts.size();
    boolean stops = handle(message, isLetter);
    // Timers do not throw, so that the audit knows each tick that is to come.
    boolean isPoison = message instanceof Credit credit && credit.id % 11 == 0 && !world.isCalm();
    boolean mayThrow = message instanceof Credit || message instanceof OnceCall;
    boolean throwsNow = isPoison || (mayThrow && world.has(MailSim.Fault.THROWS));
    Optional<String> excess = Optional.empty();
    if (!throwsNow) {
      var _ = mailbox.prepare(() -> stops || balance != before);
      excess = mailbox.fullOutbox().or(mailbox::excess);
    }
    if (!throwsNow && excess.isEmpty()) {
      mailbox.commit();
      isDeleted = false;
      isEnding = stops;
      deletes = stops;
      return;
    }
    balance = before;
    output.subList(outputs, output.size()).clear();
    facts.subList(known, facts.size()).clear();
    var _ = throwsNow ? mailbox.fail(THROWN) : mailbox.refuse(excess.orElseThrow());
  }

  /** Returns whether the account deletes itself. */
  private boolean handle(Object message, boolean isLetter) {
    long due = mailbox.dueTime().map(Instant::toEpochMilli).orElse(0L);
    BankAudit.expect(due <= nowMillis(), "no early timer", message);
    switch (message) {
      case OnceCall call -> {
        return handle((SimBankCall) call.body(), call.replyTo().alias());
      }
      case Credit(long credit, int from, long amount) -> {
        balance += amount;
        facts.add(
            isLetter ? () -> audit.onRetried(credit) : () -> audit.onArrived(from, id, credit));
      }
      case Deferred(int call, Order order, Alias caller) -> {
        facts.add(() -> audit.onFired(id, "call " + call, due));
        var _ = pay(order.to(), order.amount());
        reply(caller, new Outcome(call, true));
      }
      case Tick(String key, Order order, long last) -> {
        facts.add(() -> audit.onFired(id, key, due));
        var _ = pay(order.to(), order.amount());
        if (due >= last) {
          var _ = mailbox.cancel(key);
        } else {
          facts.add(() -> audit.onRepeated(id, key, due, PERIOD_MILLIS));
        }
      }
      default -> throw new AssertionError("unknown message " + message);
    }
    return false;
  }

  private boolean handle(SimBankCall call, Alias caller) {
    Order order = call.order;
    long due = nowMillis() + world.random.nextInt(500);
    boolean isApplied = true;
    switch (order.kind()) {
      case PAY -> isApplied = pay(order.to(), order.amount());
      case PAY_LATER ->
          schedule("call " + call.number, due, 0, new Deferred(call.number, order, caller));
      case STANDING -> {
        String key = "to " + order.to();
        schedule(key, due, PERIOD_MILLIS, new Tick(key, order, due + 2 * PERIOD_MILLIS));
      }
      case CLOSE -> {
        var _ = balance > 0 && pay(0, balance);
        facts.add(() -> audit.onDeleted(id));
      }
    }
    if (isApplied) {
      long millis = world.millis();
      facts.add(() -> audit.onApplied(call.number, order.key(), millis));
    }
    if (order.kind() != SimBankCall.Kind.PAY_LATER) {
      reply(caller, new Outcome(call.number, isApplied));
    }
    return order.kind() == SimBankCall.Kind.CLOSE;
  }

  private boolean pay(int to, long amount) {
    if (balance < amount) {
      return false;
    }
    balance -= amount;
    long credit = world.nextId();
    mailbox.enqueue(
        new Addressee(String.valueOf(to), ""), world.pack(new Credit(credit, id, amount)));
    facts.add(() -> audit.onSent(id, to, credit));
    return true;
  }

  private void schedule(String key, long dueMillis, long periodMillis, Object message) {
    mailbox.schedule(key, dueMillis, periodMillis, world.pack(message));
    facts.add(() -> audit.onScheduled(id, key, dueMillis, periodMillis));
  }

  private void reply(Alias to, Outcome outcome) {
    mailbox.onReply(to, outcome);
    answer(to, outcome);
  }

  // The slot

  private void write() {
    if (isWriting || (output.isEmpty() && !isEnding)) {
      return;
    }
    isWriting = true;
    boolean isLast = isEnding;
    Optional<RowBytes> row =
        deletes
            ? mailbox.mail().remains(nowMillis()).map(rest -> rowOf(rest, Optional.empty()))
            : Optional.of(rowOf(mailbox.mail(), Optional.of(balance).filter(_ -> !isDeleted)));
    List<DeadLetter> dead = mailbox.mail().dead();
    List<Runnable> held = output;
    List<Runnable> covered = facts;
    output = new ArrayList<>();
    facts = new ArrayList<>();
    world.after(
        1 + world.random.nextInt(20),
        () -> {
          boolean isUnknown = world.has(MailSim.Fault.UNKNOWN_WRITES);
          boolean isStored = !(isUnknown && world.oneIn(2)) && world.commit(this, row, dead);
          if (isStored) {
            covered.forEach(Runnable::run);
          }
          run(
              world.random.nextInt(20),
              isStored && !isUnknown ? () -> onStored(held, isLast) : this::crash);
        });
  }

  private void onStored(List<Runnable> held, boolean isLast) {
    isWriting = false;
    held.forEach(Runnable::run);
    if (!isLast) {
      write();
      return;
    }
    isDead = true;
    world.onGone(this);
    for (Object message : queue) {
      if (message instanceof OnceCall call) {
        callers.remove(call.replyTo().alias());
      }
      world.deliver(id, message);
    }
    world.after(MailSim.LATENCY_MILLIS, this::disown); // no exit overtakes a reply
  }

  // The durable mailbox's surroundings

  @Override
  public String name() {
    return String.valueOf(id);
  }

  @Override
  public Traits<?> traits() {
    return world.traits;
  }

  @Override
  public long nowMillis() {
    return world.clockMillis(node);
  }

  @Override
  public long fingerprint(Object request) {
    return 0;
  }

  @Override
  public void onReusedKey() {}

  @Override
  public long random() {
    return world.random.nextLong();
  }

  @Override
  public Optional<Packed> pack(@Nullable Object reply) {
    return Optional.ofNullable(reply).map(world::pack);
  }

  @Override
  public void answer(Alias to, @Nullable Object reply) {
    output.add(() -> world.answer(to, requireNonNull(reply)));
  }

  @Override
  public void replay(Alias to, Packed reply) {
    answer(to, world.unpack(reply));
  }

  @Override
  public void post(Addressee to, Function<ReplyTo<Answer>, Post> build, Consumer<Answer> done) {
    output.add(
        () -> {
          Consumer<Object> onAnswer = answer -> run(0, () -> done.accept((Answer) answer));
          Alias alias = world.listen(onAnswer, () -> onAnswer.accept(Answer.BUSY));
          world.after(2_000, () -> world.lose(alias));
          send(to, build.apply(world.replyTo(alias)));
        });
  }

  @Override
  public void release(Addressee to, Release release) {
    output.add(() -> send(to, release));
  }

  private void send(Addressee to, MailMessage message) {
    world.transmit(true, () -> world.deliver(Integer.parseInt(to.worker()), message), () -> {});
  }

  @Override
  public void later(long millis, boolean isUsers, Runnable task) {
    run(millis, task);
  }

  @Override
  public void onDeadLetter(DeadLetter letter) {
    var credit = (Credit) world.unpack(letter.message());
    facts.add(() -> audit.onDeadLetter(credit.from, id, credit.id));
  }

  @Override
  public void onStuck(Addressee to) {}
}

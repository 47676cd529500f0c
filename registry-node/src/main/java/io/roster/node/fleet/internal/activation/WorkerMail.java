package io.roster.node.fleet.internal.activation;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Pid;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.Callbacks;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.DurableMailbox;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects a worker's {@link DurableMailbox} to its process, its output and the clock. Confined to
 * the process.
 */
final class WorkerMail implements DurableMailbox.Host {

  /** Timers do not follow a change of the wall clock, so an alarm looks at it again. */
  private static final long ALARM_MILLIS_MAX = Duration.ofHours(1).toMillis();

  private static final long POLL_MILLIS = 500;

  /** Stands for the message of a durable timer, or of a dead letter to retry. */
  record Due(Object message) {}

  /** What becomes of a message. */
  enum Verdict {
    /** The server handles it. */
    RUN,
    /** It has had an effect that waits for the store. */
    ANSWERED,
    /** It needs no write. */
    NOTED
  }

  final DurableMailbox mailbox = new DurableMailbox(this);
  private final Callbacks callbacks = new Callbacks();
  private final Activation activation;
  private final WorkerType<?, ?, ?> type;
  private final ActivationPorts ports;
  private final ProcessPort process;
  private final HeldOutput output;
  private final UserServer<?, ?, ?> server;

  private volatile Timers.Scheduled alarm = () -> false;

  /** The time that the alarm is set for; zero if there is none. */
  private long alarmMillis;

  /** The message of the reliable send that was admitted last, until its handler gets it. */
  private @Nullable Object posted;

  private boolean hasRung;
  private boolean needsWrite;
  private boolean isPolling;
  private boolean isLeaving;

  WorkerMail(
      Activation activation,
      WorkerType<?, ?, ?> type,
      ActivationPorts ports,
      ProcessPort process,
      HeldOutput output,
      UserServer<?, ?, ?> server) {
    this.activation = activation;
    this.type = type;
    this.ports = ports;
    this.process = process;
    this.output = output;
    this.server = server;
  }

  // Steps

  /** Whether the worker should take a step although it has no message. */
  boolean hasWork() {
    if ((!hasRung || isLeaving) && !needsWrite && !mailbox.hasSends()) {
      return false;
    }
    if (ports.limits().isFrozen()) {
      poll();
      return false;
    }
    return true;
  }

  /** Makes the process look at its work again soon. */
  void poll() {
    if (!isPolling) {
      isPolling = true;
      later(POLL_MILLIS, false, () -> isPolling = false);
    }
  }

  /**
   * Stores the confirmations and fires no timer until {@code passivation} has run. Otherwise a
   * worker with overdue timers would never be idle.
   */
  void restFor(Runnable passivation) {
    isLeaving = true;
    mailbox.tidy();
    process.send(
        () -> {
          isLeaving = false;
          passivation.run();
          mailbox.tidy();
        });
  }

  @Override
  public boolean isLeaving() {
    return isLeaving;
  }

  void storeSoon() {
    needsWrite = true;
  }

  /** At most one for each alarm, so that overdue timers take turns with the mailbox. */
  Signal.@Nullable Message takeDue() {
    if (!hasRung || isLeaving || ports.limits().isFrozen()) {
      return null;
    }
    hasRung = false;
    return mailbox
        .takeDue()
        .map(this::read)
        .map(it -> new Signal.Message(new Due(it)))
        .orElse(null);
  }

  /**
   * Decodes the stored message that the durable mailbox has admitted. One that does not fit this
   * code counts as a failed attempt, and the result is null. The worker must not crash: that could
   * be its end, and the end of its timers.
   */
  private @Nullable Object read(Packed stored) {
    String problem;
    boolean isUnknown = false;
    try {
      Object message = ports.codec().unpack(stored);
      if (type.messages().isInstance(message)) {
        return message;
      }
      problem = "expected a message of %s, got: %s".formatted(type, stored.type());
    } catch (CodecException e) {
      problem = String.valueOf(e.getMessage());
      isUnknown = e.kind() == CodecException.Kind.UNKNOWN_TYPE;
    }
    ports.carrier().onUnreadable(activation.name(), problem);
    String reason = "the message cannot be read: " + problem;
    if (isUnknown) {
      mailbox.failUnknown(reason);
    } else {
      var _ = mailbox.fail(reason);
    }
    storeSoon();
    return null;
  }

  /** Whether a step without a message has something to store or to send. */
  boolean takeCallbacks() {
    boolean isDue = (needsWrite || mailbox.hasSends()) && !ports.limits().isFrozen();
    needsWrite &= !isDue;
    return isDue;
  }

  /** Takes a message for which {@link HeldMessages#isMail} holds. */
  @SuppressWarnings("ReferenceEquality")
  Verdict admit(Object body) {
    boolean isFrozen = ports.limits().isFrozen();
    switch (body) {
      case OnceCall call -> {
        Mail before = mailbox.mail();
        if (mailbox.admit(call, server.isDeleted())) {
          return Verdict.RUN;
        }
        if (isFrozen && mailbox.mail() != before) {
          mailbox.restore(before);
          answer(call.replyTo().alias(), new OnceCall.Failed(true, "the cluster is frozen"));
        }
      }
      case Post post when isFrozen -> answer(post.replyTo().alias(), Answer.BUSY);
      case Post post when mayBeLost(post.fence(), post.stampMillis()) ->
          answer(
              post.replyTo().alias(),
              post.fence() == 0
                  ? new Answer(Answer.Kind.STALE, ports.carrier().lostUntilMillis())
                  : Answer.BUSY);
      case Post post when !isIn(post.message().life()) ->
          answer(post.replyTo().alias(), Answer.DONE);
      case MailMessage.Probe probe ->
          answer(probe.replyTo().alias(), isIn(probe.life()) ? Answer.DONE : Answer.MISSING);
      case Post post -> {
        if (!mailbox.admit(post)) {
          return Verdict.ANSWERED;
        }
        if (server.isDeleted()) {

          return Verdict.RUN; // it creates the worker, and is then admitted again
        }
        posted = read(post.message());
        return posted == null ? Verdict.ANSWERED : Verdict.RUN;
      }
      case Release release when !isFrozen && !mayBeLost(release.fence(), release.stampMillis()) -> {
        mailbox.onRelease(release);
        return Verdict.NOTED;
      }
      case MailMessage.Decision it when isFrozen -> answer(it.replyTo().alias(), Answer.BUSY);
      case MailMessage.Decision decision -> mailbox.onDecision(decision);
      case MailMessage.Poke poke -> {
        hasRung = true;
        answer(poke.replyTo().alias(), Answer.DONE);
      }
      default -> {
        return Verdict.NOTED;
      }
    }
    return Verdict.ANSWERED;
  }

  /**
   * Whether a post or release may come from a state that the database has lost. It would have an
   * effect without a cause. A sender that still has the message repeats it.
   */
  private boolean mayBeLost(long fence, long stampMillis) {
    return fence == 0
        ? stampMillis <= ports.carrier().lostUntilMillis()
        : fence < ports.carrier().fence();
  }

  /** Whether this life of the worker goes on. See {@link Packed#life}. */
  private boolean isIn(long life) {
    if (life == Packed.ANY_LIFE) {
      return !isSurelyDeleted();
    }
    return life == 0 || (!server.isDeleted() && mailbox.mail().lives().contains(life));
  }

  /** A worker that stores only changes may also have no state because it has had none. */
  private boolean isSurelyDeleted() {
    return server.isDeleted() && !type.traits().storesOnChange();
  }

  /** The message as the server gets it. */
  Object open(Object item) throws CodecException {
    MessageCodec codec = ports.codec();
    return switch (item instanceof Signal.Message message ? message.body() : item) {
      case OnceCall call -> new Signal.Message(call.body());
      case Post _ -> {
        var message = new Signal.Message(requireNonNull(posted));
        posted = null;
        yield message;
      }
      case MailMessage.Notice notice -> new Signal.Message(codec.unpack(notice.message()));
      case Due due -> new Signal.Message(due.message());
      default -> item;
    };
  }

  /** Ends a step that waits for a write. */
  void send() {
    if (!ports.limits().isFrozen()) {
      mailbox.send();
    }
  }

  // Time

  /** Sets the alarm after a step. */
  void setAlarm() {
    long due = mailbox.handlerMillis();
    long end = due == 0 ? mailbox.mail().endMillis(server.isDeleted()) : 0;
    if ((due == 0 && end == 0) || hasRung) {
      return;
    }
    long now = nowMillis();
    long next = due != 0 ? due : end;
    if ((due == 0 && end <= now) || (alarmMillis != 0 && alarmMillis <= next)) {
      return;
    }
    var _ = alarm.cancel();
    alarmMillis = Math.max(1, Math.min(next, now + ALARM_MILLIS_MAX));
    if (next <= now) {
      process.send(this::ring);
    } else {
      Duration delay = Duration.ofMillis(alarmMillis - now);
      alarm = ports.clocks().timers().after(delay, () -> process.send(this::ring));
    }
  }

  private void ring() {
    var _ = alarm.cancel();
    alarmMillis = 0;
    hasRung = true;
  }

  /** Thread-safe. */
  void onExit() {
    var _ = alarm.cancel();
    callbacks.close();
  }

  /** Whether the next scan would start the worker again. */
  boolean isDueSoon() {
    long due = mailbox.mail().dueMillis(server.isDeleted());
    return due != 0 && due <= nowMillis() + Mail.AHEAD_MILLIS;
  }

  /** Whether the state has expired, or the row of a deleted worker may go. */
  boolean hasEnded() {
    long end = mailbox.mail().endMillis(server.isDeleted());
    return end != 0 && end <= nowMillis();
  }

  // The durable mailbox's surroundings

  @Override
  public String name() {
    return activation.name().value();
  }

  @Override
  public Traits<?> traits() {
    return type.traits();
  }

  @Override
  public long nowMillis() {
    return ports.clocks().wall().millis();
  }

  @Override
  public long elapsedMillis() {
    return ports.clocks().protocolTicker().nowNanos() / 1_000_000;
  }

  @Override
  public long random() {
    return ports.carrier().random();
  }

  @Override
  public Optional<Packed> pack(@Nullable Object reply) {
    try {
      return Optional.of(ports.codec().pack(reply));
    } catch (CodecException _) {
      return Optional.empty();
    }
  }

  @Override
  public void answer(Alias to, @Nullable Object reply) {
    Object own = reply == null ? null : ports.codec().isolate(reply);
    Pid from = process.pid();
    output.execute(() -> process.callers().reply(from, to, own));
  }

  @Override
  public void replay(OnceCall call, Packed reply) {
    Alias to = call.replyTo().alias();
    try {
      answer(to, ports.codec().unpackReply(call, reply));
    } catch (CodecException e) {
      answer(
          to,
          new OnceCall.Failed(
              true, "the call ran, but its reply cannot be read: " + e.getMessage()));
    }
  }

  @Override
  public boolean mayPost(Addressee to, long weight, Runnable onTurn) {
    Callbacks.Key<Boolean> key = callbacks.add(_ -> process.send(onTurn));
    boolean hasRoom = ports.carrier().mayPost(to, weight, () -> key.run(true));
    if (hasRoom) {
      var _ = key.take();
    }
    return hasRoom;
  }

  @Override
  public void post(Addressee to, Function<ReplyTo<Answer>, Post> build, Consumer<Answer> done) {
    Consumer<Answer> inProcess = answer -> process.send(() -> done.accept(answer));
    output.execute(() -> ports.carrier().call(to, build, callbacks.add(inProcess)::run));
  }

  @Override
  public void release(Addressee to, Release release) {
    output.execute(() -> ports.carrier().cast(to, release));
  }

  @Override
  public long fence() {
    return ports.carrier().fence();
  }

  @Override
  public void later(long millis, boolean isUsers, Runnable task) {
    Timers timers = isUsers ? ports.clocks().timers() : ports.clocks().protocolTimers();
    Callbacks.Key<Boolean> key = callbacks.add(_ -> process.send(task));
    var _ = timers.after(Duration.ofMillis(millis), () -> key.run(true));
  }

  @Override
  public void onDeadLetter(DeadLetter letter) {
    String detail = "%s from %s: %s".formatted(letter.id(), letter.source(), letter.reason());
    output.execute(() -> ports.listener().onWarning(activation, "keeps a dead letter", detail));
  }

  @Override
  public long fingerprint(Object request) {
    return ports.codec().fingerprint(request);
  }

  @Override
  public void onStuck(Addressee to) {
    ports.carrier().onStuck(activation.name(), to);
  }
}

package io.roster.node.fleet.internal.host.routing;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.ReplyAddresses;
import io.roster.net.internal.decode.Decoded;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.internal.decode.MessageDecoder.Source;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.common.internal.Words;
import io.roster.node.fleet.internal.activation.Activation;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.shard.LocalShards;
import io.roster.node.fleet.internal.shard.Router;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.ShardTraffic.Contents;
import io.roster.node.fleet.internal.shard.ShardTraffic.Letter;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Carries messages between the {@link Router}, other nodes and the workers' mailboxes. */
public final class Envelopes {

  private static final Logger LOG = Loggers.of(Envelopes.class);

  /** A call fails this long before its deadline, so that the reason reaches its caller. */
  private static final long DUE_NANOS = Duration.ofMillis(120).toNanos();

  /** How long a cast waits for an owner. */
  private static final long CAST_NANOS = Duration.ofSeconds(30).toNanos();

  /** How long casts are refused here after another node has found a mailbox full. */
  private static final Duration FULL_PAUSE = Duration.ofMillis(20);

  /** The body of a wake or a stop. */
  static final Object NO_BODY = "";

  /** A worker with its shard, and the alias that its type must have, if any. */
  public record Address(ShardId shard, ProcessName worker, String type) {
    boolean accepts(Ownership ownership) {
      return type.isEmpty() || type.equals(ownership.type());
    }
  }

  private final Router router;
  private final LocalShards shards;
  private final ShardLinks links;
  private final CallProbes probes;
  private final Timers timers;
  private final BooleanSupplier isStoreDormant;
  private final ProcessSystem system;
  private final SignalGateway gateway;
  private final WorkerNames names;
  private final ByteBudget memory;
  private final MessageTypes types;
  private final MessageDecoder decoder;
  private final ReplyAddresses replies;
  private final Map<ProcessName, CallFailure> full = new ConcurrentHashMap<>();
  private final LogLimit warnings = LogLimit.everySeconds(1);

  public Envelopes(
      ProcessSystem system,
      SignalGateway gateway,
      ByteBudget memory,
      WorkerNames names,
      MessageTypes types,
      Router router,
      LocalShards shards,
      ShardLinks links,
      CallProbes probes,
      Timers timers,
      BooleanSupplier isStoreDormant) {
    this.router = router;
    this.shards = shards;
    this.links = links;
    this.probes = probes;
    this.timers = timers;
    this.isStoreDormant = isStoreDormant;
    this.system = system;
    this.names = names;
    this.memory = memory;
    this.gateway = gateway;
    this.types = types;
    decoder = MessageDecoder.of(system);
    replies = alias -> ReplyTo.of(system, alias);
  }

  public static boolean isDue(long deadlineNanos) {
    return deadlineNanos != Signal.Message.NO_DEADLINE
        && deadlineNanos - System.nanoTime() < DUE_NANOS;
  }

  /** The pid of no process if this node knows none. */
  Pid processOf(ProcessName worker) {
    return names.whereis(worker).orElseGet(() -> Pid.outside(system.node()));
  }

  // Sending. Thread-safe, like everything here.

  /** The request has its deadline. An {@link Encoded} body is a client's. */
  public void call(Address to, ShardEnvelope.Kind kind, Request request, Object body) {
    if (request.prepare(body, () -> processOf(to.worker))) {
      dispatch(to.shard, new Outgoing(to, kind, request, request.message()));
    }
  }

  /** Returns the failure, if there is one at once. An {@link Encoded} body is a client's. */
  public Optional<CallFailure> cast(Address to, Signal.Message message) {
    CallFailure refusal = full.isEmpty() ? null : full.get(to.worker);
    if (refusal != null) {
      memory.onRefused();
      return Optional.of(refusal);
    }
    var envelope = new Outgoing(to, ShardEnvelope.Kind.MESSAGE, null, message);
    envelope.sender = Thread.currentThread();
    dispatch(to.shard, envelope);
    envelope.sender = null;
    return Optional.ofNullable(envelope.failure);
  }

  /** See {@link Router#watchHeld}. */
  public BooleanSupplier watchHeld() {
    return router.watchHeld();
  }

  private void dispatch(ShardId shard, ShardEnvelope envelope) {
    if (isStoreDormant.getAsBoolean()) {
      envelope.fail(new CallFailure.NoSuchName(envelope.worker()));
    } else {
      router.send(shard, envelope);
    }
  }

  /**
   * Sends a message of a worker that moves to its successor, on the lane of their shard. It blocks
   * while that is busy.
   */
  public void forward(Ownership ownership, Pid to, Signal.Message message, MovePace pace) {
    if (system.dropIfExpired(message)) {
      return;
    }
    var from = new Pid(system.node(), ShardLinks.laneKey(ownership.shard()));
    SendResult result = pace.send(fillMax -> gateway.forward(from, to, message, fillMax));
    Ref call = message.monitor();
    if (!(result instanceof SendResult.Delivered)) {
      String reason = "worker %s moved, and the message cannot follow: %s".formatted(to, result);
      if (warnings.allows()) {
        LOG.warn("{}", reason);
      }
      if (call != null) {
        probes.refuse(CallProbes.addressOf(call), reason);
      } else {
        memory.onRefused();
        memory.countDropped();
      }
    }
  }

  /** Detaches a message from a process that exits before the message has had a stored effect. */
  public Optional<ShardEnvelope> takeBack(
      Activation activation, Signal.Message message, boolean wasHandled) {
    var to =
        new Address(
            activation.ownership().shard(), activation.name(), activation.ownership().type());
    Ref monitor = message.monitor();
    if (monitor == null) {
      return Optional.of(accepted(to, message));
    }
    Alias call = CallProbes.addressOf(monitor);
    if (call.node().equals(system.node())) {
      return gateway
          .request(call)
          .map(request -> recall(to, ShardEnvelope.Kind.MESSAGE, request, wasHandled));
    }
    var letter =
        new Letter(
            to.shard, 0, to.worker, ShardEnvelope.Kind.MESSAGE, to.type, call.id(), Contents.NONE);
    if (!gateway.endMonitor(call)) {
      return Optional.empty();
    }
    var envelope = new Incoming(call.node(), letter, message, 0);
    envelope.wasHandled = wasHandled;
    return Optional.of(envelope);
  }

  /** A cast whose sender has been told {@code Delivered}. */
  private ShardEnvelope accepted(Address to, Signal.Message cast) {
    var envelope = new Outgoing(to, ShardEnvelope.Kind.MESSAGE, null, cast);
    envelope.isAccepted = true;
    return envelope;
  }

  private ShardEnvelope recall(
      Address to, ShardEnvelope.Kind kind, Request request, boolean wasHandled) {
    if (wasHandled) {
      request.markHandled();
    }
    request.recall();
    return new Outgoing(to, kind, request, request.message());
  }

  // Receiving, on an I/O thread

  public void onLetter(NodeId from, Letter letter) {
    Contents contents = letter.contents();
    Optional<Alias> call =
        letter.call() == 0 ? Optional.empty() : Optional.of(new Alias(from, letter.call()));
    var source =
        new Source(from, ShardLinks.laneKey(letter.shard()), () -> List.of(letter.worker()));
    // The deadline is set now, because the letter may wait for its decoding.
    long deadline = Signal.Message.withBudget(NO_BODY, contents.budgetMillis()).deadlineNanos();
    Object exempt = exemptBody(letter);
    if (exempt != null) {
      var body = new Decoded.Message(exempt, contents.value().size());
      decoder.inOrder(source, () -> onLetter(from, letter, body, deadline));
      return;
    }
    decoder.decode(
        source,
        contents.value().size(),
        () -> decode(contents, call),
        decoded -> {
          switch (decoded) {
            case Decoded.Message body -> onLetter(from, letter, body, deadline);
            case Decoded.Invalid(String reason) ->
                refuse(from, letter, new CallFailure.NotEncodable(reason));
            case Decoded.NoRoom() -> refuse(from, letter, new CallFailure.Overloaded(null, 0));
          }
        });
  }

  /** Null unless it is a wake, a stop or a release, which need no room in the budget. */
  private @Nullable Object exemptBody(Letter letter) {
    Contents contents = letter.contents();
    if (letter.kind() != ShardEnvelope.Kind.MESSAGE) {
      return NO_BODY;
    }
    try {
      return letter.call() == 0
              && contents.type().equals(MailMessage.ALIAS)
              && contents.value().size() < MessageDecoder.SHORT_BYTES
              && decode(contents, Optional.empty()) instanceof MailMessage.Release release
          ? release
          : null;
    } catch (CodecException e) {
      return null; // the decoder reports it
    }
  }

  /** Runs {@code action} behind the letters and signals that have come on the lane of a shard. */
  public void inOrder(NodeId from, ShardId shard, Runnable action) {
    decoder.inOrder(new Source(from, ShardLinks.laneKey(shard)), action);
  }

  private void onLetter(NodeId from, Letter letter, Decoded.Message body, long deadlineNanos) {
    Ref monitor = letter.call() == 0 ? null : new Ref(from, letter.call());
    var message =
        new Signal.Message(body.value(), deadlineNanos, monitor, letter.contents().traceparent());
    if (!shards.offer(
        letter.shard(), letter.term(), new Incoming(from, letter, message, body.heapBytes()))) {
      giveBack(from, letter, letter.term(), false);
    }
  }

  private Object decode(Contents contents, Optional<Alias> call) throws CodecException {
    Optional<Alias> replyTo = contents.replyTo().or(() -> call);
    return contents.isFromClient()
        ? types.decodeFromClient(new Encoded(contents.type(), contents.value(), replyTo), system)
        : types.decode(contents.type(), contents.value(), replies);
  }

  private void giveBack(NodeId to, Letter letter, long term, boolean wasHandled) {
    Contents contents = letter.call() == 0 ? letter.contents() : Contents.NONE;
    var back =
        new Letter(
            letter.shard(),
            term,
            letter.worker(),
            letter.kind(),
            letter.type(),
            letter.call(),
            contents);
    var returned = new ShardTraffic.Returned(back, wasHandled);
    Sent sent = letter.call() == 0 ? links.giveBack(to, returned) : links.send(to, returned);
    if (sent instanceof Sent.Overloaded(long bytes)) {
      warn(letter.worker(), new CallFailure.Overloaded(null, bytes));
    }
  }

  /** The refusal of a cast may be dropped: a flood of casts must not close the link. */
  private void refuse(NodeId to, Letter letter, CallFailure failure) {
    if (letter.call() == 0) {
      countDropped(failure);
    }
    var refusal = new ShardTraffic.Refusal(letter.worker(), letter.call(), failure);
    var _ = letter.call() == 0 ? links.offer(to, Lane.data(0), refusal) : links.send(to, refusal);
  }

  public void onReturned(Letter letter, boolean wasHandled) {
    var to = new Address(letter.shard(), letter.worker(), letter.type());
    Optional<ShardEnvelope> envelope;
    if (letter.call() != 0) {
      envelope =
          request(letter.call()).map(request -> recall(to, letter.kind(), request, wasHandled));
    } else {
      envelope = reread(to, letter);
    }
    envelope.ifPresent(it -> router.onReturned(letter.shard(), letter.term(), it));
  }

  private Optional<ShardEnvelope> reread(Address to, Letter cast) {
    Contents contents = cast.contents();
    try {
      // This node may lack the type of a client's message, unless it has passed that on.
      Object body =
          contents.isFromClient() && contents.replyTo().isEmpty()
              ? new Encoded(contents.type(), contents.value(), Optional.empty())
              : decode(contents, Optional.empty());
      var message =
          Signal.Message.withBudget(body, contents.budgetMillis())
              .withTrace(contents.traceparent());
      return Optional.of(accepted(to, message));
    } catch (CodecException e) {
      warn(to.worker, new CallFailure.NotEncodable(String.valueOf(e.getMessage())));
      return Optional.empty();
    }
  }

  public void onMarker(NodeId from, ShardTraffic.Marker marker) {
    Ownership ownership = marker.ownership();
    if (marker.isBack()) {
      router.onMarker(ownership.shard(), ownership.term());
    } else {
      var _ = links.send(from, new ShardTraffic.Marker(ownership, true));
    }
  }

  public void onRefusal(ShardTraffic.Refusal refusal) {
    ProcessName worker = refusal.worker();
    if (refusal.call() != 0) {
      request(refusal.call()).ifPresent(request -> refuse(request, worker, refusal.failure()));
      return;
    }
    log(worker, refusal.failure()); // the other node has counted it
    if (refusal.failure() instanceof CallFailure.Overloaded
        && full.put(worker, refusal.failure()) == null) {
      var _ = timers.after(FULL_PAUSE, () -> full.remove(worker));
    }
  }

  private Optional<Request> request(long call) {
    return gateway.request(new Alias(system.node(), call));
  }

  private void refuse(Request request, ProcessName worker, CallFailure failure) {
    var name = new Named(worker, system.node().name());
    request.refuse(
        switch (failure) {
          case CallFailure.NoSuchName _ -> new Outcome.ServerEnded(name, ExitReason.noProcess());
          case CallFailure.Overloaded(_, long queued) ->
              new Outcome.Refused(new SendResult.Overloaded(name, queued));
          case CallFailure.TooLarge(long bytes, long bytesMax) ->
              new Outcome.Refused(new SendResult.TooLarge(bytes, bytesMax));
          case CallFailure.NotEncodable(String detail) ->
              new Outcome.Refused(new SendResult.NotEncodable(detail));
          case CallFailure.NotSent(String detail) -> new Outcome.NotSent(detail);
          case CallFailure.ServerDown(_, ExitReason reason) ->
              new Outcome.ServerEnded(name, reason);
          default -> new Outcome.NotSent(failure.toString());
        });
  }

  /** Counts and logs a cast that has failed without its sender's knowledge. */
  public void warn(ProcessName worker, CallFailure failure) {
    countDropped(failure);
    log(worker, failure);
  }

  private void countDropped(CallFailure failure) {
    if (!(failure instanceof CallFailure.Overloaded)) {
      memory.onRefused();
    }
    memory.countDropped();
  }

  private void log(ProcessName worker, CallFailure failure) {
    if (warnings.allows()) {
      LOG.warn("worker {}: dropped a message: {}", worker, Words.of(failure));
    }
  }

  /** Draws from the budget while it waits for a node or a process. One thread at a time has it. */
  private abstract class Budgeted implements ShardEnvelope {
    final Signal.Message message;

    /** Zero for a local message. */
    final int encodedBytes;

    /** This node has made room for it before, so a full mailbox takes it. */
    boolean isAccepted;

    private @Nullable Charge charge;

    Budgeted(Signal.Message message, int encodedBytes) {
      this.message = message;
      this.encodedBytes = encodedBytes;
    }

    /** A release is the confirmation of reliable sends. */
    boolean isExempt() {
      return message.body() instanceof MailMessage.Release || (isAccepted && !memory.isExhausted());
    }

    @Override
    public boolean reserve() {
      if (charge != null || kind() != Kind.MESSAGE) {
        return true;
      }
      Weight weight = Weight.ofMessage(message.body(), encodedBytes);
      Backlog backlog = memory.named("held", worker());
      charge = isExempt() ? backlog.charge(weight) : backlog.tryCharge(weight);
      isAccepted = charge != null && !message.hasDeadline();
      return charge != null;
    }

    void release() {
      if (charge != null) {
        charge.release();
        charge = null;
      }
    }
  }

  /** An envelope on the node of its sender. */
  private final class Outgoing extends Budgeted {
    private final Address to;
    private final Kind kind;
    private final @Nullable Request request;

    /** Set when a cast is first found waiting. */
    private long dueNanos;

    /** The thread that waits for the result of a cast. */
    private volatile @Nullable Thread sender;

    private @Nullable CallFailure failure;

    Outgoing(Address to, Kind kind, @Nullable Request request, Signal.Message message) {
      super(message, message.body() instanceof Encoded bytes ? bytes.value().size() : 0);
      this.to = to;
      this.kind = kind;
      this.request = request;
    }

    @Override
    public ProcessName worker() {
      return to.worker;
    }

    @Override
    public Kind kind() {
      return kind;
    }

    @Override
    public String type() {
      return to.type;
    }

    @Override
    public boolean isDue() {
      if (request != null) {
        return request.isDone() || Envelopes.isDue(message.deadlineNanos());
      }
      dueNanos = dueNanos == 0 ? System.nanoTime() + CAST_NANOS : dueNanos;
      return System.nanoTime() - dueNanos >= 0;
    }

    @Override
    public boolean transmit(Ownership ownership) {
      if (request != null && request.isDone()) {
        release();
        return true;
      }
      NodeId owner = ownership.owner().orElseThrow();
      Letter letter;
      try {
        long call = request == null ? 0 : request.alias().id();
        letter =
            new Letter(to.shard, ownership.term(), to.worker, kind, to.type, call, contents(owner));
      } catch (CodecException e) {
        fail(new CallFailure.NotEncodable(String.valueOf(e.getMessage())));
        return true;
      }
      SendResult result =
          request == null
              ? send(owner, letter)
              : request.transmit(owner, ShardLinks.laneKey(to.shard), () -> send(owner, letter));
      // Nobody would learn that a cast which has waited is refused, so it waits longer.
      boolean isUnwatched = request == null && !Thread.currentThread().equals(sender);
      if (result instanceof SendResult.ConnectionLost
          || (isUnwatched && result instanceof SendResult.Overloaded)) {
        return false;
      }
      if (!(result instanceof SendResult.Delivered)) {
        fail(CallFailure.of(result));
      }
      release();
      return true;
    }

    private Contents contents(NodeId owner) throws CodecException {
      long budget = message.budgetMillis();
      if (kind != Kind.MESSAGE) {
        return new Contents("", ByteString.EMPTY, false, Optional.empty(), budget, "");
      }
      Object body = message.body();
      Encoded.Outbound out = types.encodeToSend(body, false);
      Optional<Alias> replyTo =
          out.isFromClient() && !(body instanceof Encoded)
              ? out.encoded().replyTo()
              : Optional.empty();
      if (replyTo.isPresent() && !links.has(owner, ClusterFeature.LETTER_REPLY_ADDRESS)) {
        out = new Encoded.Outbound(types.encode(body), false);
      }
      Encoded encoded = out.encoded();
      return new Contents(
          encoded.type(),
          encoded.value(),
          out.isFromClient(),
          replyTo,
          budget,
          message.traceparent());
    }

    private SendResult send(NodeId owner, Letter letter) {
      return switch (links.offer(owner, ShardLinks.laneOf(to.shard), letter)) {
        case Sent.Queued() -> SendResult.delivered();
        case Sent.NotConnected() -> new SendResult.ConnectionLost(owner.name());
        case Sent.Overloaded(long buffered) ->
            new SendResult.Overloaded(new Named(to.worker, owner.name()), buffered);
        case Sent.TooLarge(long bytes, long bytesMax) -> new SendResult.TooLarge(bytes, bytesMax);
      };
    }

    @Override
    public void deliver(Pid process) {
      if (kind != Kind.MESSAGE) {
        var _ = requireNonNull(request).reply(process);
        return;
      }
      release();
      Object body;
      try {
        body =
            message.body() instanceof Encoded bytes
                ? types.decodeFromClient(bytes, system)
                : message.body();
      } catch (CodecException e) {
        fail(new CallFailure.NotEncodable(String.valueOf(e.getMessage())));
        return;
      }
      if (request != null) {
        request.deliver(process, body);
        return;
      }
      var cast = new Signal.Message(body, message.deadlineNanos(), null, message.traceparent());
      SendResult result = gateway.offer(process, cast, encodedBytes, isExempt());
      if (!(result instanceof SendResult.Delivered)) {
        fail(CallFailure.of(result));
      }
    }

    @Override
    public void giveBack(Ownership ownership) {
      router.onReturned(to.shard, ownership.term(), this);
    }

    @Override
    public void fail(CallFailure why) {
      release();
      if (request != null) {
        refuse(request, to.worker, why);
      } else if (Thread.currentThread().equals(sender)) {
        failure = why;
      } else {
        warn(to.worker, why);
      }
    }

    @Override
    public void failAsUnavailable(String reason) {
      if (request == null) {
        super.failAsUnavailable(reason);
      } else {
        release();
        request.refuse(new Outcome.NotSent(reason, true));
      }
    }
  }

  /** An envelope from the router of another node. */
  private final class Incoming extends Budgeted {
    private final NodeId from;
    private final Letter letter;

    /** A process that has handled it has lost its shard, so it can only be given back. */
    private boolean wasHandled;

    Incoming(NodeId from, Letter letter, Signal.Message message, int heapBytes) {
      super(message, heapBytes);
      this.from = from;
      this.letter = letter;
    }

    @Override
    public ProcessName worker() {
      return letter.worker();
    }

    @Override
    public Kind kind() {
      return letter.kind();
    }

    @Override
    public String type() {
      return letter.type();
    }

    @Override
    public boolean isDue() {
      return Envelopes.isDue(message.deadlineNanos());
    }

    @Override
    public boolean transmit(Ownership ownership) {
      throw new IllegalStateException("invariant: only the sender's router holds an envelope");
    }

    @Override
    public void deliver(Pid process) {
      if (letter.kind() != Kind.MESSAGE) {
        var _ = gateway.offer(new Alias(from, letter.call()), new Signal.Message(process));
        return;
      }
      Ref monitor = message.monitor();
      if (monitor != null) {
        gateway.acceptCall(monitor, process);
      }
      release();
      if (gateway.offer(process, message, encodedBytes, isExempt())
          instanceof SendResult.Overloaded full) {
        fail(CallFailure.of(full));
      }
    }

    @Override
    public void giveBack(Ownership ownership) {
      release();
      Envelopes.this.giveBack(from, letter, ownership.term(), wasHandled);
    }

    @Override
    public void fail(CallFailure failure) {
      release();
      refuse(from, letter, failure);
    }
  }
}

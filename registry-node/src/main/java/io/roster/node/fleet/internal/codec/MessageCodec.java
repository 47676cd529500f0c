package io.roster.node.fleet.internal.codec;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.reflect.TypeToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.identity.Alias;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.ReplyAddresses;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.common.internal.json.JsonView;
import io.roster.node.fleet.internal.store.StoredArgs;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.Traits;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Converts messages, states and arguments to bytes and back. Thread-safe. */
public final class MessageCodec {

  private final MessageTypes types;
  private final ReplyAddresses replies;
  private final LocalCodec<CodecException> local;
  private final TypeWarnings warnings = new TypeWarnings();
  private final ByteString noArgs;
  private final Supplier<JsonView> views;

  /** The messages of job types, by an alias that no module can choose. */
  private final Map<String, Class<?>> resultTypes = new ConcurrentHashMap<>();

  @SuppressWarnings("unchecked") // it throws no other checked exception
  public MessageCodec(MessageTypes types, ProcessSystem system) {
    local = types.unwrap(LocalCodec.class);
    this.types = types;
    replies = to -> ReplyTo.of(system, to);
    views = Suppliers.memoize(() -> new JsonView(local));
    try {
      noArgs = encodeValue(String.class, "");
    } catch (CodecException e) {
      throw new IllegalStateException("invariant: a string can be encoded", e);
    }
  }

  public MessageTypes types() {
    return types;
  }

  public TypeWarnings warnings() {
    return warnings;
  }

  public JsonView views() {
    return views.get();
  }

  /** The arguments of a worker with an id. */
  public ByteString noArgs() {
    return noArgs;
  }

  private ReplyAddresses reporting(Consumer<Alias> restored) {
    return alias -> {
      restored.accept(alias);
      return replies.replyTo(alias);
    };
  }

  public Packed pack(@Nullable Object message) throws CodecException {
    return local.pack(message);
  }

  /** Throws {@link IllegalArgumentException} if the job's messages cannot be encoded. */
  public void addResultType(JobType<?, ?> job) {
    requireEncodable(job.messages(), "its results cannot be stored. ");
    resultTypes.put(aliasOfResults(job), job.messages());
  }

  private static String aliasOfResults(JobType<?, ?> job) {
    return "Result:" + job.name();
  }

  /**
   * Like {@link #pack}, but this node need not have the type of the job's worker. It cannot know
   * the alias of that type then, so it uses one that every node with the job type can read.
   */
  Packed packResult(JobType<?, ?> job, Object message) throws CodecException {
    try {
      return pack(message);
    } catch (CodecException e) {
      String alias = aliasOfResults(job);
      if (e.kind() != CodecException.Kind.UNKNOWN_TYPE || !resultTypes.containsKey(alias)) {
        throw e;
      }
      Packed packed = local.pack(job.messages(), message);
      return new Packed(alias, packed.value(), packed.layouts());
    }
  }

  /** Tells requests apart; zero if the request cannot be encoded. */
  public long fingerprint(Object request) {
    try {
      return local.fingerprint(request);
    } catch (CodecException _) {
      return 0;
    }
  }

  /** Refuses a message that it would misread. The codec does not change the array. */
  public Object unpack(Packed message) throws CodecException {
    Class<?> result = resultTypes.get(message.type());
    if (result != null) {
      local.checkPacked(result, message.layouts());
      return local.loadValue(result, ByteString.copyFrom(message.value()), replies::replyTo);
    }
    return local.loadMessage(message, replies::replyTo);
  }

  /** Like {@link #unpack}, for the stored reply to a call that is repeated. */
  public Object unpackReply(OnceCall call, Packed reply) throws CodecException {
    Type declared = types.replyTypeOf(call.body(), call.replyTo().alias());
    return local.loadReply(reply, declared, replies::replyTo);
  }

  /** Why a link would refuse a message: its size, or a fault of encoding that {@code counts}. */
  public Optional<SendResult> refusalOf(
      Object message, int bytesMax, Predicate<CodecException.Kind> counts) {
    try {
      int bytes = types.encode(message).value().size();
      return bytes > bytesMax
          ? Optional.of(new SendResult.TooLarge(bytes, bytesMax))
          : Optional.empty();
    } catch (CodecException e) {
      return counts.test(e.kind())
          ? Optional.of(new SendResult.NotEncodable(String.valueOf(e.getMessage())))
          : Optional.empty();
    }
  }

  /** Refuses a null or a comparator that would work only while the worker is on this node. */
  public Optional<CallFailure> refusalOfLocal(Object message) {
    Object body = message instanceof OnceCall call ? call.body() : message;
    return body instanceof Encoded || !NullSearch.findsAny(body)
        ? Optional.empty()
        : refusalOf(body, Integer.MAX_VALUE, CodecException.Kind.NOT_ENCODABLE::equals)
            .map(CallFailure::of); // the user's own codec may allow it
  }

  /** Empty if the message has no reply address or cannot be encoded. */
  public Optional<Alias> replyAddressOf(Object message) {
    try {
      return types.encode(message).replyTo();
    } catch (CodecException e) {
      return Optional.empty();
    }
  }

  /**
   * The value as it is now, safe to hand to another thread of this node. Returns the same instance
   * if it is deeply immutable or if a part of it has no codec. Never throws.
   */
  public Object isolate(Object value) {
    return local.isolate(value);
  }

  /** Captures a state that no message has changed. */
  public <S> StateSnapshot snapshot(
      WorkerType<S, ?, ?> type, S state, @Nullable StateSnapshot previous, int bytesMax)
      throws CodecException {
    return snapshot(type, state, previous, bytesMax, List.of());
  }

  /**
   * Captures a state.
   *
   * @param previous the last snapshot of this worker or the result of {@link #basisOf}, whose
   *     unknown components are kept
   * @param messages what has caused the change
   * @throws CodecException if the state cannot be loaded or is larger than {@code bytesMax}
   */
  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  public <S> StateSnapshot snapshot(
      WorkerType<S, ?, ?> type,
      S state,
      @Nullable StateSnapshot previous,
      int bytesMax,
      List<Object> messages)
      throws CodecException {
    var form = type.form();
    Object stored = storedFormOf(type, state);
    Snapshot before = previous == null ? null : previous.encoded;
    var onLoad = form.from() == Function.identity() ? null : form.from();
    Snapshot basis =
        before instanceof PartlyKnown it ? new PartlyKnown.Receiving(it, messages) : before;
    Snapshot now = local.snapshot(form.type(), stored, basis, bytesMax, onLoad);
    if (previous != null && now == before) {
      return previous;
    }
    UnaryOperator<Object> reload = loaded -> form.to().apply(form.from().apply(loaded));
    local.checkLosses(form.type(), now, replies::replyTo, reload);
    return new StateSnapshot(now);
  }

  private static <S> Object storedFormOf(WorkerType<S, ?, ?> type, S state) throws CodecException {
    try {
      return type.form().to().apply(state);
    } catch (RuntimeException e) {
      throw new CodecException(
          CodecException.Kind.NOT_ENCODABLE, "converting it to its stored form failed: " + e, e);
    }
  }

  /** A migration drops the components that its class lacks. */
  private Snapshot withUnknown(WorkerType<?, ?, ?> type, StateSnapshot state)
      throws CodecException {
    if (state.encoded instanceof StateSnapshot.Loaded loaded
        && loaded.version() == type.traits().version()) {
      var wider = local.findUnknown(type.form().type(), loaded.bytes(), loaded.layout());
      if (wider.isPresent()) {
        return wider.get();
      }
    }
    return state.encoded;
  }

  /**
   * The {@code previous} of the next snapshot, after {@code stored} was decoded as {@code state}.
   *
   * @throws CodecException if storing the state again would lose a part of it
   */
  @SuppressWarnings("ReferenceEquality") // there is one identity function
  public <S> StateSnapshot basisOf(WorkerType<S, ?, ?> type, StateSnapshot stored, S state)
      throws CodecException {
    boolean isCopy = type.form().from() != Function.identity();
    return withUnknown(type, stored) instanceof PartlyKnown wider
        ? new StateSnapshot(wider.decodedAs(storedFormOf(type, state), isCopy))
        : stored;
  }

  /** Throws if a merge function would not see all that {@code theirs} adds to {@code ours}. */
  public void requireMergeable(WorkerType<?, ?, ?> type, StateSnapshot ours, StateSnapshot theirs)
      throws CodecException {
    if (withUnknown(type, theirs) instanceof PartlyKnown wider
        && !wider.addsNothingTo(withUnknown(type, ours))) {
      throw new CodecException(
          CodecException.Kind.MALFORMED,
          "it has a component that this code does not know, so only newer code can merge it");
    }
  }

  /** Encodes arguments. The empty string stands for none, and needs no layout. */
  public ByteString encodeValue(Type type, Object value) throws CodecException {
    if (!TypeToken.of(type).getRawType().isInstance(value)) {
      throw new IllegalArgumentException(
          "expected a %s, got: %s".formatted(type.getTypeName(), value.getClass().getName()));
    }
    Packed packed = local.pack(type, value);
    ByteString layouts =
        value.equals("") ? ByteString.EMPTY : ByteString.copyFrom(packed.layouts());
    return new StoredArgs(layouts, UnsafeByteOperations.unsafeWrap(packed.value())).encode();
  }

  public Object decodeValue(Type type, ByteString bytes) throws CodecException {
    if (type.equals(String.class) && bytes.equals(noArgs)) {
      return "";
    }
    StoredArgs stored = StoredArgs.decode(bytes);
    local.checkPacked(type, stored.layouts().toByteArray());
    return local.loadValue(type, stored.value(), replies::replyTo);
  }

  /** The same state, as this code encodes it. */
  public <S> ByteString encodeAgain(WorkerType<S, ?, ?> type, StateSnapshot state)
      throws CodecException {
    S decoded = decodeState(type, state);
    return snapshot(type, decoded, basisOf(type, state, decoded), Integer.MAX_VALUE).bytes();
  }

  public <S> S decodeState(WorkerType<S, ?, ?> type, StateSnapshot state) throws CodecException {
    return decodeState(type, state, _ -> {});
  }

  /** Passes each reply address in the state to {@code restored}. */
  public <S> S decodeState(WorkerType<S, ?, ?> type, StateSnapshot state, Consumer<Alias> restored)
      throws CodecException {
    Traits.Migration<S> reader = readerOf(type, state.version(type));
    return requireNonNull(
        reader.upgrade().apply(load(reader.form(), state, reporting(restored))),
        "expected a state from its conversion, got: null");
  }

  /** The state as it is stored, without the conversion of a stored form or a migration. */
  public Object decodeStoredForm(WorkerType<?, ?, ?> type, StateSnapshot state)
      throws CodecException {
    return load(readerOf(type, state.version(type)).form(), state, replies);
  }

  private Object load(Type form, StateSnapshot state, ReplyAddresses handles)
      throws CodecException {
    if (state.encoded instanceof StateSnapshot.Loaded loaded) {
      local.checkLayout(form, loaded.layout());
    }
    return local.loadState(form, state.bytes(), handles::replyTo);
  }

  private static <S> Traits.Migration<S> readerOf(WorkerType<S, ?, ?> type, int version)
      throws CodecException {
    int own = type.traits().version();
    if (version == own) {
      return new Traits.Migration<>(type.form().type(), type.form().from());
    }
    Traits.Migration<S> migration = type.traits().migrations().get(version);
    if (migration == null) {
      String advice =
          version > own ? "which only newer code can read" : "which needs withMigration";
      throw new CodecException(
          CodecException.Kind.MALFORMED,
          "expected version %d of its state, got: version %d, %s".formatted(own, version, advice));
    }
    return migration;
  }

  public ByteString layoutOf(WorkerType<?, ?, ?> type) {
    return local.layoutOf(type.form().type());
  }

  public void requireEncodable(WorkerType<?, ?, ?> type) {
    type.traits().view().ifPresent(view -> views().requireWritable(view.type(), type.toString()));
    requireEncodable(type.args(), type + ": its arguments cannot be sent to other nodes. ");
    type.traits()
        .migrations()
        .forEach(
            (from, it) ->
                requireEncodable(it.form(), type + ": its version " + from + " cannot be read. "));
    if (type.isMovable()) {
      requireEncodable(
          type.form().type(),
          type
              + ": its state cannot be stored. Change it, convert it with withStoredForm, or"
              + (type.isPerId()
                  ? " add a codec with ModuleContext.codec. "
                  : " choose Durability.Never if it may be lost. "));
    }
  }

  public void requireEncodable(JobType<?, ?> type) {
    requireEncodable(type.input(), type + ": its input cannot be stored. ");
  }

  private void requireEncodable(Type type, String problem) {
    try {
      var _ = types.codecOf(type);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(problem + e.getMessage(), e);
    }
  }
}

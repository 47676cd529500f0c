package io.roster.net.internal.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Comparators;
import com.google.common.hash.Hashing;
import io.roster.core.identity.Alias;
import io.roster.core.internal.pace.Doubling;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.FailureCode;
import io.roster.net.wire.FailurePhrases;
import io.roster.worker.WorkerRef;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Numbers the exactly-once calls of one node or client, and decides on repeats. Thread-safe. */
public final class OnceCalls {

  /** The failure of a call whose idempotency key belongs to another request. */
  public static final CallFailure KEY_REUSED = new CallFailure.NotSent(FailurePhrases.REUSED_KEY);

  private static final long PAUSE_MILLIS = 5;
  private static final long PAUSE_MILLIS_MAX = 200;

  private final long id = new SecureRandom().nextLong();
  private final AtomicLong numbers = new AtomicLong();

  /** By worker. A set is guarded by its entry in the map. */
  private final Map<String, NavigableSet<Long>> pending = new ConcurrentHashMap<>();

  private final ProcessSystem system;
  private final MessageTypes types;
  private final LocalCodec<?> local;
  private final InstantSource clock;
  private volatile boolean isClosed;

  public OnceCalls(ProcessSystem system, MessageTypes types, InstantSource clock) {
    this.system = system;
    this.types = types;
    this.clock = clock;
    local = types.unwrap(LocalCodec.class);
  }

  /** A reference whose calls are repeated through {@code plain}, which must take any message. */
  public <M> WorkerRef<M> wrap(WorkerRef<Object> plain) {
    return new OnceRef<>(plain, this, "", 0);
  }

  /**
   * Like {@link WorkerRef#withKey}, for a message that was read from {@code text}. A repeat with
   * the same text is recognised, whatever another node reads from it.
   */
  public static <M> WorkerRef<M> withKey(WorkerRef<M> ref, String key, String text) {
    if (ref instanceof DrilledRef<M> drilled) {
      return new DrilledRef<>(withKey(drilled.plain(), key, text));
    }
    WorkerRef<M> keyed = ref.withKey(key);
    int hash = Hashing.murmur3_32_fixed().hashString(text, UTF_8).asInt();
    return keyed instanceof OnceRef<M> once
        ? new OnceRef<>(once.plain(), once.calls(), key, hash)
        : keyed;
  }

  /** The result of a client's attempt. A {@link CallFailure} alone has no room for the code. */
  @SuppressWarnings("unchecked") // like OnceCall.Failed, it never reaches the caller as a reply
  public static <R> CallResult<R> failedAttempt(Result.Failure failure) {
    return new CallResult.Replied<>((R) failure);
  }

  /** Ends all repeats. */
  public void close() {
    isClosed = true;
  }

  /** One call with all its attempts, of which one at a time runs. */
  final class Series<R> {
    private final String worker;
    private final String key;
    private final int text;
    private final Function<ReplyTo<R>, ?> build;
    private final Duration timeout;
    private final long startNanos = System.nanoTime();
    private final long deadlineMillis;

    private long number;
    private long floor;
    private List<Long> open = List.of();
    private @Nullable OnceCall first;
    private int repeats;
    private boolean mayHaveRun;

    Series(String worker, String key, int text, Function<ReplyTo<R>, ?> build, Duration timeout) {
      this.worker = worker;
      this.key = key;
      this.text = text;
      this.build = build;
      this.timeout = Comparators.max(Duration.ZERO, timeout);
      deadlineMillis = clock.millis() + Comparators.min(this.timeout, OnceCall.SPAN_MAX).toMillis();
      pending.compute(worker, (sameKey, others) -> join(others == null ? new TreeSet<>() : others));
    }

    /** The number is taken in here, so that no floor passes a call that has yet to join. */
    private NavigableSet<Long> join(NavigableSet<Long> others) {
      number = numbers.incrementAndGet();
      floor = number;
      if (!others.isEmpty()) {
        open = List.copyOf(others.stream().limit(OnceCall.OPEN_MAX).toList());
        floor = requireNonNullElse(others.higher(open.getLast()), number);
      }
      others.add(number);
      return others;
    }

    /** The worker may forget the call from now on. */
    void end() {
      pending.computeIfPresent(
          worker, (key, all) -> all.remove(number) && all.isEmpty() ? null : all);
    }

    Duration rest() {
      return timeout.minusNanos(System.nanoTime() - startNanos);
    }

    Duration pause() {
      return Duration.ofMillis(Doubling.delay(PAUSE_MILLIS, PAUSE_MILLIS_MAX, repeats));
    }

    /** The worker sees a reply only if it goes to an alias. */
    OnceCall attempt(ReplyTo<?> handle) {
      Alias alias = handle.alias();
      OnceCall original = first;
      Object body =
          original == null
              ? local.isolate(build.apply(ReplyTo.of(system, alias)))
              : readdress(original, alias);
      var call =
          new OnceCall(
              id,
              number,
              floor,
              open,
              deadlineMillis,
              original != null,
              key,
              body,
              ReplyTo.of(system, alias),
              key.isEmpty() ? 0 : OnceCall.fingerprint(local.callersFingerprint(body), text));
      first = original == null ? call : original;
      return call;
    }

    private Object readdress(OnceCall original, Alias next) {
      Alias before = original.replyTo().alias();
      try {
        Encoded encoded = types.encode(original.body());
        return types.decode(
            encoded.type(),
            encoded.value(),
            to -> ReplyTo.of(system, to.equals(before) ? next : to));
      } catch (CodecException e) {
        return build.apply(ReplyTo.of(system, next)); // it can only reach a worker of this node
      }
    }

    /** The result of the call, or empty if it is repeated. */
    Optional<CallResult<R>> judge(CallResult<R> result) {
      return switch (result) {
        case CallResult.Replied<?>(OnceCall.Failed failed) when failed.hasRun() -> {
          var crash = new ExitReason.Crashed(failed.detail());
          yield Optional.of(CallResult.failed(new CallFailure.ServerDown(null, crash)));
        }
        case CallResult.Replied<?>(OnceCall.Failed failed) ->
            judge(
                failed.isKeyReused() ? KEY_REUSED : new CallFailure.NotSent(failed.detail()),
                FailureCode.OTHER);
        case CallResult.Replied<?>(Result.Failure(var failure, var code)) -> judge(failure, code);
        case CallResult.Failed<R>(CallFailure failure) -> judge(failure, FailureCode.OTHER);
        default -> Optional.of(result);
      };
    }

    private Optional<CallResult<R>> judge(CallFailure failure, FailureCode code) {
      mayHaveRun |= !failure.certainlyNotRun();
      repeats++;
      boolean hasTime =
          rest().compareTo(pause()) > 0
              && System.nanoTime() - startNanos < OnceCall.SPAN_MAX.toNanos();
      return hasTime && !isClosed && isWorthRepeating(failure, code)
          ? Optional.empty()
          : Optional.of(giveUp(failure));
    }

    private boolean isWorthRepeating(CallFailure failure, FailureCode code) {
      return switch (failure) {
        case CallFailure.ServerDown(var server, ExitReason.StateUnreachable unreachable) ->
            mayHaveRun;
        case CallFailure.Overloaded overloaded -> mayHaveRun;
        case CallFailure.ServerDown down -> true;
        case CallFailure.ConnectionLost lost -> true;
        case CallFailure.Unknown unknown -> code != FailureCode.REPLY_UNUSABLE;
        case CallFailure.NotSent notSent -> mayHaveRun || code == FailureCode.NODE_UNAVAILABLE;
        default -> false;
      };
    }

    CallResult<R> giveUp(CallFailure failure) {
      return CallResult.failed(
          switch (failure) {
            case CallFailure.TimedOut timedOut -> new CallFailure.TimedOut(timeout);
            case CallFailure any when mayHaveRun && failure.certainlyNotRun() ->
                new CallFailure.Unknown("an earlier attempt may have run; the last got " + failure);
            default -> failure;
          });
    }
  }
}

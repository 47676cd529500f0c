package io.roster.net.internal.call;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.OnceCall;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the calls of another reference until they have a reply. Thread-safe.
 *
 * @param key empty for none
 * @param text see {@link OnceCall#fingerprint(long, int)}
 */
record OnceRef<M>(WorkerRef<Object> plain, OnceCalls calls, String key, int text)
    implements WorkerRef<M> {

  @Override
  public String name() {
    return plain.name();
  }

  @Override
  public WorkerRef<M> withKey(String other) {
    checkArgument(
        !other.isEmpty()
            && other.length() <= OnceCall.KEY_CHARS_MAX
            && UTF_8.newEncoder().canEncode(other),
        "expected a key of 1 to %s characters of valid text, got: %s characters",
        OnceCall.KEY_CHARS_MAX,
        other.length());
    return new OnceRef<>(plain, calls, other, 0);
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    var series = calls.new Series<R>(name(), key, text, request, timeout);
    try {
      while (true) {
        Optional<CallResult<R>> result =
            series.judge(plain.<R>call(series::attempt, series.rest()));
        if (result.isPresent()) {
          return result.get();
        }
        Thread.sleep(series.pause());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return series.giveUp(new CallFailure.NotSent("interrupted"));
    } finally {
      series.end();
    }
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    var call = new Pending<>(calls.new Series<R>(name(), key, text, request, timeout));
    try {
      call.attempt();
    } catch (RuntimeException | Error e) {
      call.series.end();
      throw e;
    }
    return call.future;
  }

  /** A call for which no thread waits. */
  private final class Pending<R> {
    private final CompletableFuture<CallResult<R>> future = new CompletableFuture<>();
    private final OnceCalls.Series<R> series;
    private volatile @Nullable CompletableFuture<CallResult<R>> current;

    Pending(OnceCalls.Series<R> series) {
      this.series = series;
      var unused =
          future.exceptionally(
              error -> {
                cancel();
                return CallResult.failed(new CallFailure.Cancelled());
              });
    }

    void attempt() {
      var attempt = plain.<R>callAsync(series::attempt, series.rest());
      current = attempt;
      var unused = attempt.thenAccept(this::onResult);
      if (future.isCompletedExceptionally()) {
        cancel();
      }
    }

    private void cancel() {
      series.end();
      CompletableFuture<?> attempt = current;
      if (attempt != null) {
        attempt.cancel(false);
      }
    }

    private void onResult(CallResult<R> outcome) {
      Optional<CallResult<R>> result = series.judge(outcome);
      if (result.isPresent()) {
        series.end();
        future.complete(result.get());
        return;
      }
      // The timers of a node or client end with it, and those of a test cluster stand still.
      Executor later =
          CompletableFuture.delayedExecutor(
              series.pause().toNanos(), TimeUnit.NANOSECONDS, Thread::startVirtualThread);
      var unused = CompletableFuture.runAsync(this::repeat, later).exceptionally(this::fail);
    }

    private void repeat() {
      if (!future.isDone()) {
        attempt();
      }
    }

    private @Nullable Void fail(Throwable thrown) {
      future.completeExceptionally(thrown);
      return null;
    }
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    if (!key.isEmpty()) {
      throw new UnsupportedOperationException("expected a call for a key, got: a cast to " + this);
    }
    return plain.cast(message, timeout);
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}

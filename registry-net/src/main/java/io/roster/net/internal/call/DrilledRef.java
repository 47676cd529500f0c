package io.roster.net.internal.call;

import io.roster.core.internal.holder.CallJournal;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Reports the results that a caller gets from another reference to the drill of a deploy. */
public record DrilledRef<M>(WorkerRef<M> plain) implements WorkerRef<M> {

  /** Outside such a drill, this is the same reference. */
  public static <M> WorkerRef<M> of(WorkerRef<M> plain) {
    return CallJournal.OF_JVM == null ? plain : new DrilledRef<>(plain);
  }

  /** Takes a client's call that has just begun, and returns it. */
  public static <R> CompletableFuture<CallResult<R>> watch(
      Recipient to, CompletableFuture<CallResult<R>> call) {
    if (CallJournal.OF_JVM == null) {
      return call;
    }
    return watch(
        switch (to) {
          case Recipient.Global global -> global.name().value();
          case Recipient.At at -> at.destination().toString();
        },
        call);
  }

  private static <R> CompletableFuture<CallResult<R>> watch(
      String recipient, CompletableFuture<CallResult<R>> call) {
    long start = System.nanoTime();
    var unused = call.thenAccept(result -> report(recipient, start, result));
    return call;
  }

  private static <R> CallResult<R> report(String recipient, long startNanos, CallResult<R> result) {
    CallJournal journal = CallJournal.OF_JVM;
    if (journal != null) {
      if (result instanceof CallResult.Failed<R> failed) {
        journal.onFailure(recipient, startNanos, failed.failure().toString());
      } else {
        journal.onSuccess();
      }
    }
    return result;
  }

  @Override
  public String name() {
    return plain.name();
  }

  @Override
  public WorkerRef<M> withKey(String key) {
    return new DrilledRef<>(plain.withKey(key));
  }

  @Override
  public <R> CallResult<R> call(Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    long start = System.nanoTime();
    return report(name(), start, plain.call(request, timeout));
  }

  @Override
  public <R> CompletableFuture<CallResult<R>> callAsync(
      Function<ReplyTo<R>, ? extends M> request, Duration timeout) {
    return watch(name(), plain.callAsync(request, timeout));
  }

  @Override
  public CallResult<SendResult.Delivered> cast(M message, Duration timeout) {
    long start = System.nanoTime();
    return report(name(), start, plain.cast(message, timeout));
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}

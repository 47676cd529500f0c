package io.roster.node.fleet.internal.host.job;

import io.roster.core.internal.process.Request;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.JobMessage;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Calls the workers that keep the jobs of one type, and their owners. Callbacks run on the part.
 */
record JobCalls(JobPorts ports, WorkerType<JobState, JobMessage, String> keepers) {

  /** What is known of one life of an owner. */
  enum Owner {
    ALIVE,
    DELETED,
    UNKNOWN
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration REPORT_DELAY = Duration.ofSeconds(1);

  ShardId shardOf(String key) {
    return ports.addresses().shardOf(keepers.alias(), keepers.nameOf(key));
  }

  boolean belongsHere(String key) {
    return ports.placement().belongsHere(shardOf(key));
  }

  <R> void call(
      String key, Function<ReplyTo<R>, JobMessage> message, Consumer<CallResult<R>> done) {
    call(new Envelopes.Address(shardOf(key), keepers.nameOf(key), ""), message, done);
  }

  /** Repeats a call until it is stored. {@code done} learns whether it was. */
  void report(
      String key,
      int triesMax,
      Function<ReplyTo<Boolean>, JobMessage> message,
      Consumer<Boolean> done) {
    call(
        key,
        message,
        result -> {
          boolean isStored = result instanceof CallResult.Replied;
          if (isStored || triesMax == 1) {
            done.accept(isStored);
          } else {
            var _ =
                ports
                    .loop()
                    .part()
                    .after(REPORT_DELAY, () -> report(key, triesMax - 1, message, done));
          }
        });
  }

  void probe(Addressee owner, long life, Consumer<Owner> done) {
    Envelopes.Address to = ports.addresses().of(owner);
    this.<Answer>call(
        to,
        reply -> new MailMessage.Probe(reply, life),
        result ->
            done.accept(
                switch (result) {
                  case CallResult.Replied<Answer>(Answer answer) ->
                      answer.equals(Answer.DONE) ? Owner.ALIVE : Owner.DELETED;
                  case CallResult.Failed<Answer>(CallFailure.NoSuchName _)
                      when to.shard().isDeclared() && ports.seesAllWorkers().getAsBoolean() ->
                      Owner.DELETED;
                  case CallResult.Failed<Answer> _ -> Owner.UNKNOWN;
                }));
  }

  private <R> void call(
      Envelopes.Address to, Function<ReplyTo<R>, ?> message, Consumer<CallResult<R>> done) {
    Request request = Request.of(ports.system()).expiringAfter(TIMEOUT);
    request.whenDone(
        outcome -> {
          CallResult<R> result = CallResult.of(outcome);
          ports.loop().execute(() -> done.accept(result));
        });
    Object body = message.apply(ReplyTo.of(ports.system(), request));
    ports.envelopes().call(to, ShardEnvelope.Kind.MESSAGE, request, body);
  }
}

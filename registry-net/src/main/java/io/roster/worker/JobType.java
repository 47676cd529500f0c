package io.roster.worker;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Primitives;
import io.roster.worker.internal.JobPolicy;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.function.BiFunction;

/**
 * A kind of slow work that runs beside a worker, such as a request to a payment service. Immutable.
 * A type is also a module: register it on every node that starts or runs its jobs.
 *
 * <p>A handler {@linkplain WorkerContext#startJob starts a job}, and the worker goes on with its
 * other messages. The job runs at least once, on any node with this type. The worker then gets one
 * message: the job's result, or its final failure.
 *
 * <p>A job runs again if its node fails, or leaves before the job ends. Attempts can overlap after
 * a timeout or a network split, so make them idempotent with {@link JobContext#key}. A job is given
 * up when three of its attempts have ended with their node.
 *
 * <p>The jobs of a worker end when it is deleted or expires, unless their type has {@link
 * #withKeepOnDelete}. No further attempt starts, and no message of these jobs reaches the worker,
 * even if its id is created again. An attempt that is running may still have its effect. So each
 * attempt first asks the worker, which wakes it, and holds its place for up to 10 s meanwhile. The
 * jobs of a worker that does not reply skip their turns.
 *
 * <p>An attempt has a virtual thread, on up to 256 carriers that only jobs use. Without {@code
 * --add-opens java.base/java.lang=ALL-UNNAMED}, it has a platform thread, whose interrupt does not
 * end a read from a {@code Socket}.
 *
 * <p>A job's key selects its node, which need not have the worker's type. There, workers take
 * turns. The jobs of one worker start in the order in which they became ready, so a retry goes to
 * the back.
 *
 * @param <I> the input of a job
 * @param <M> the message that reports its end
 */
public final class JobType<I, M> implements RosterModule {

  private static final int RUNNING_MAX = 10_000;

  private final String alias;
  private final Class<I> input;
  private final Class<M> messages;
  private final Body<I, M> body;
  private final BiFunction<I, String, M> onFailure;
  private final JobPolicy policy;

  /** The work of a job. Each attempt runs in a new process, and may block or compute. */
  @FunctionalInterface
  public interface Body<I, M> {
    /**
     * Returns the message for the worker, of at most 1 MiB. An exception causes a retry, so return
     * a message also for a refusal that is final, such as a declined card. A message that cannot be
     * encoded causes no retry: the worker gets the final failure.
     */
    M run(JobContext job, I input) throws Exception;
  }

  private JobType(
      String alias,
      Class<I> input,
      Class<M> messages,
      Body<I, M> body,
      BiFunction<I, String, M> onFailure,
      JobPolicy policy) {
    this.alias = alias;
    this.input = input;
    this.messages = messages;
    this.body = requireNonNull(body, "body");
    this.onFailure = requireNonNull(onFailure, "onFailure");
    this.policy = policy;
  }

  /**
   * Creates a type.
   *
   * <p>The reason of a failure has at most 1,000 characters. It begins with {@code the job ran} if
   * the result could not be stored.
   *
   * @param alias the type's name on every node: a lower-case letter, then up to 58 letters, digits,
   *     {@code .}, {@code _} or {@code -}
   * @param input a type that can be encoded like a message, such as a record
   * @param messages the message type of the workers that start these jobs, or a subtype
   * @param onFailure makes the message for a job whose attempts are used up, from its input and the
   *     reason of its last failure. It must not block. A failed attempt may have had its effect
   */
  public static <I, M> JobType<I, M> of(
      String alias,
      Class<I> input,
      Class<M> messages,
      Body<I, M> body,
      BiFunction<I, String, M> onFailure) {
    checkArgument(
        alias.matches("[a-z][A-Za-z0-9._-]{0,58}"),
        "expected a job alias of 1 to 59 letters, digits, '.', '_' or '-' that begins with a"
            + " lower-case letter, got: \"%s\"",
        alias);
    return new JobType<>(
        alias,
        Primitives.wrap(input),
        Primitives.wrap(messages),
        body,
        onFailure,
        JobPolicy.DEFAULT);
  }

  /**
   * Limits how many of these jobs run at a time on each node. The others wait in the store. A job
   * that waits for a retry does not count. Default: 16.
   */
  public JobType<I, M> withRunningMax(int runningMax) {
    checkArgument(
        runningMax >= 1 && runningMax <= RUNNING_MAX,
        "expected 1 to %s running jobs, got: %s",
        RUNNING_MAX,
        runningMax);
    return with(policy.withRunningMax(runningMax));
  }

  /**
   * Sets how often a job is tried. The delay doubles with each failure, seven times at most, and is
   * shortened at random by up to half. Default: 25 attempts and 2 s, which takes about an hour.
   */
  public JobType<I, M> withRetries(int attemptsMax, Duration firstDelay) {
    checkArgument(attemptsMax >= 1, "expected one attempt or more, got: %s", attemptsMax);
    var retries = new Traits.Retries(attemptsMax, checked("a delay", firstDelay));
    return with(policy.withRetries(retries));
  }

  /**
   * Sets after how long an attempt has failed. Its thread is interrupted, and it keeps its place
   * among the {@linkplain #withRunningMax running jobs} until its code ends. If that code returns
   * while the job is still pending, the worker gets that result. Default: ten minutes.
   */
  public JobType<I, M> withTimeout(Duration timeout) {
    return with(policy.withTimeout(checked("a timeout", timeout)));
  }

  /**
   * Frees the place of an attempt at its timeout, even if its code ignores the interrupt. A node
   * abandons up to 100 attempts of this type at a time; further ones keep their places.
   */
  public JobType<I, M> withAbandonAtTimeout() {
    return with(policy.withAbandonAtTimeout());
  }

  /**
   * Lets the jobs go on after their worker is deleted or has expired, as a farewell mail must. The
   * message of such a job goes to a new worker with that id, and stores it if it changes the state.
   */
  public JobType<I, M> withKeepOnDelete() {
    return with(policy.withCancelOnDelete(false));
  }

  /** Reverses {@link #withKeepOnDelete}. This is the default. */
  public JobType<I, M> withCancelOnDelete() {
    return with(policy.withCancelOnDelete(true));
  }

  /** Runs the jobs only on nodes with this role in {@code roster.roles}. Others can start them. */
  public JobType<I, M> withRole(String name) {
    return with(policy.withRole(name));
  }

  private static Duration checked(String what, Duration span) {
    checkArgument(
        span.compareTo(Duration.ofMillis(1)) >= 0 && span.compareTo(Duration.ofDays(365)) <= 0,
        "expected %s from 1 ms to 365 days, got: %s",
        what,
        span);
    return span;
  }

  private JobType<I, M> with(JobPolicy next) {
    return new JobType<>(alias, input, messages, body, onFailure, next);
  }

  public Class<I> input() {
    return input;
  }

  public Class<M> messages() {
    return messages;
  }

  public Body<I, M> body() {
    return body;
  }

  public BiFunction<I, String, M> onFailure() {
    return onFailure;
  }

  /**
   * @hidden Internal: only Roster calls it.
   */
  public JobPolicy policy() {
    return policy;
  }

  @Override
  public void install(ModuleContext context) {
    context.job(this);
  }

  /** {@code job.} and the alias. Operators see the pending jobs as workers of this type. */
  @Override
  public String name() {
    return "job." + alias;
  }

  @Override
  public String toString() {
    return "job type " + alias;
  }
}

package io.roster.junit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Workers whose state is a mutable list of words, and whose handlers a test writes as lambdas. */
final class Scripted {

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  sealed interface Message {}

  /** Runs a script, which may reply. */
  record Ask(int script, ReplyTo<List<String>> reply) implements Message {}

  record Tell(int script) implements Message {}

  /** Handles a message, and then ends the worker. */
  record Last(Message message) implements Message {}

  /** Stops the process with a shutdown of this text. */
  record Quit(String text) implements Message {}

  /** Replaces the state with the list of the message. */
  record Adopt(List<String> words) implements Message {}

  /** Like {@link Adopt}, as a call. */
  record Replace(List<String> words, ReplyTo<Boolean> reply) implements Message {}

  /** What a script can use. {@code reply} is that of an {@link Ask}. */
  record Turn(WorkerContext worker, List<String> words, Message message) {
    ReplyTo<List<String>> reply() {
      return ((Ask) message).reply();
    }
  }

  @FunctionalInterface
  interface Script {
    void run(Turn turn) throws Exception;
  }

  @FunctionalInterface
  interface Start {
    void run(WorkerContext worker, List<String> words) throws Exception;
  }

  /** Holds a handler until the test opens it. */
  static final class Gate {
    private final CountDownLatch entered = new CountDownLatch(1);
    private final CountDownLatch opened = new CountDownLatch(1);

    void pass() throws InterruptedException {
      entered.countDown();
      assertThat(opened.await(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    void awaitEntered() throws InterruptedException {
      assertThat(entered.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }

    void open() {
      opened.countDown();
    }
  }

  final class Words implements Worker<List<String>, Message> {
    private final WorkerContext worker;

    Words(WorkerContext worker) {
      this.worker = worker;
    }

    @Override
    public List<String> initialState() {
      return new ArrayList<>();
    }

    @Override
    public void onStart(WorkerContext context, List<String> words) throws Exception {
      onStart.run(context, words);
    }

    @Override
    public Next<List<String>> handle(Message message, List<String> words) throws Exception {
      return switch (message) {
        case Last(Message inner) -> Next.stop(ExitReason.normal(), handle(inner, words).state());
        case Quit(String text) -> Next.stop(new ExitReason.Shutdown(text), words);
        case Adopt(List<String> given) -> Next.proceed(given);
        case Replace(List<String> given, var reply) -> {
          reply.reply(true);
          yield Next.proceed(given);
        }
        case Ask(int script, var _) -> run(script, new Turn(worker, words, message));
        case Tell(int script) -> run(script, new Turn(worker, words, message));
      };
    }

    @Override
    public void terminate(ExitReason reason, List<String> words) throws Exception {
      onTerminate.run(worker, words);
    }

    private Next<List<String>> run(int script, Turn turn) throws Exception {
      requireNonNull(scripts.get(script)).run(turn);
      return Next.proceed(turn.words());
    }
  }

  final WorkerType<List<String>, Message, String> perId =
      WorkerType.perId("words", Words.class, Words::new);
  final WorkerType<List<String>, Message, String> declared =
      WorkerType.of("words", Words.class, String.class, (worker, _) -> new Words(worker));

  volatile Start onStart = (_, _) -> {};
  volatile Start onTerminate = (_, _) -> {};

  private final Map<Integer, Script> scripts = new ConcurrentHashMap<>();
  private final Map<String, Integer> writes = new ConcurrentHashMap<>();
  private final AtomicInteger numbers = new AtomicInteger();

  private int number(Script script) {
    int number = numbers.incrementAndGet();
    scripts.put(number, script);
    return number;
  }

  Tell tell(Script script) {
    return new Tell(number(script));
  }

  Tell add(String word) {
    return tell(turn -> turn.words().add(word));
  }

  Ask ask(ReplyTo<List<String>> reply, Script script) {
    return new Ask(number(script), reply);
  }

  CallResult<List<String>> call(WorkerRef<Message> worker, Script script) {
    return worker.call((ReplyTo<List<String>> reply) -> ask(reply, script), TIMEOUT);
  }

  /** Adds a word, and waits for the reply. */
  void write(WorkerRef<Message> worker, String word) {
    var _ = writeAndRead(worker, word);
  }

  /** The same word makes an equal message, as a repeat with a key needs. */
  List<String> writeAndRead(WorkerRef<Message> worker, String word) {
    Script add =
        turn -> {
          turn.words().add(word);
          replyWords(turn);
        };
    int script = writes.computeIfAbsent(word, _ -> number(add));
    return worker.<List<String>>call(reply -> new Ask(script, reply), TIMEOUT).orElseThrow();
  }

  /** Runs an action in a handler, and waits until that is stored. */
  void run(WorkerRef<Message> worker, Consumer<WorkerContext> action) {
    var _ =
        call(
                worker,
                turn -> {
                  action.accept(turn.worker());
                  replyWords(turn);
                })
            .orElseThrow();
  }

  List<String> read(WorkerRef<Message> worker) {
    return call(worker, Scripted::replyWords).orElseThrow();
  }

  static void replyWords(Turn turn) {
    turn.reply().reply(turn.words());
  }

  static void fail(Turn turn) {
    throw new IllegalArgumentException("bad input for " + turn.worker().id());
  }

  static CallFailure failureOf(CallResult<?> result) {
    assertThat(result).isInstanceOf(CallResult.Failed.class);
    return ((CallResult.Failed<?>) result).failure();
  }
}

package io.roster.node.fleet.internal.mail;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.MailMessage.Post;
import io.roster.net.internal.mail.MailMessage.Release;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.worker.internal.Traits;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The surroundings of a mailbox. It records all output, and a test moves its clock. */
final class FakeMailboxHost implements DurableMailbox.Host {
  static final long START = 1_800_000_000_000L;
  static final long KEYS_KEPT = 10_000;
  static final int OUTBOX_MAX = 2;

  record Attempt(Post post, Consumer<Answer> done) {}

  record Task(long millis, Runnable action) {}

  final Map<Alias, @Nullable Object> answers = new HashMap<>();
  final Deque<Attempt> posts = new ArrayDeque<>();
  final Deque<Task> tasks = new ArrayDeque<>();
  final List<Release> releases = new ArrayList<>();
  final List<DeadLetter> deadLetters = new ArrayList<>();
  final List<Addressee> stuck = new ArrayList<>();

  /** The senders that wait for their turn, because {@link #hasRoom} was false. */
  final Deque<Runnable> turns = new ArrayDeque<>();

  long now = START;
  int attemptsMax = 1;

  boolean hasRoom = true;
  boolean isLeaving;
  Optional<Duration> expiry = Optional.empty();

  private final Supplier<ReplyTo<Answer>> addresses;
  private long random;

  FakeMailboxHost(Supplier<ReplyTo<Answer>> addresses) {
    this.addresses = addresses;
  }

  static Packed text(String value) {
    return new Packed("text", value.getBytes(UTF_8));
  }

  /** Returns the delay that it has asked for. */
  long runNextTask() {
    Task task = tasks.remove();
    task.action.run();
    return task.millis;
  }

  @Override
  public String name() {
    return "self";
  }

  @Override
  public Traits<?> traits() {
    return new Traits<String>(
        Optional.of(Duration.ofMillis(KEYS_KEPT)),
        OUTBOX_MAX,
        new Traits.Retries(attemptsMax, Duration.ofMillis(5)),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        expiry,
        false,
        true,
        1,
        Map.of());
  }

  @Override
  public long nowMillis() {
    return now;
  }

  /** Unknown for "no codec". */
  @Override
  public long fingerprint(Object request) {
    return request.equals("no codec") ? 0 : (long) request.hashCode() << 1 | 1;
  }

  @Override
  public long random() {
    return ++random;
  }

  @Override
  public Optional<Packed> pack(@Nullable Object reply) {
    return Optional.of(text(String.valueOf(reply)));
  }

  @Override
  public void answer(Alias to, @Nullable Object reply) {
    answers.put(to, reply);
  }

  @Override
  public void replay(OnceCall call, Packed reply) {
    answer(call.replyTo().alias(), new String(reply.value(), UTF_8));
  }

  @Override
  public boolean mayPost(Addressee to, long weight, Runnable onTurn) {
    if (!hasRoom) {
      turns.add(onTurn);
    }
    return hasRoom;
  }

  @Override
  public boolean isLeaving() {
    return isLeaving;
  }

  @Override
  public void post(Addressee to, Function<ReplyTo<Answer>, Post> build, Consumer<Answer> done) {
    posts.add(new Attempt(build.apply(addresses.get()), done));
  }

  @Override
  public long fence() {
    return 1;
  }

  @Override
  public void release(Addressee to, Release release) {
    releases.add(release);
  }

  @Override
  public void later(long millis, boolean isUsers, Runnable task) {
    tasks.add(new Task(millis, task));
  }

  @Override
  public void onDeadLetter(DeadLetter letter) {
    deadLetters.add(letter);
  }

  @Override
  public void onStuck(Addressee to) {
    stuck.add(to);
  }
}

package io.roster.demo.replay;

import io.roster.demo.chat.ChatEntry;
import io.roster.demo.input.ChatInput;
import io.roster.demo.input.ChatPost;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;

/** Replays an input once, with one virtual thread per room. */
public final class Replay {

  private final ChatInput input;
  private final Rooms rooms;
  private final ReplayGate gate;

  private final ConcurrentHistogram nanos = new ConcurrentHistogram(3);
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicLong retries = new AtomicLong();
  private final Map<String, Integer> byRoom = new ConcurrentHashMap<>();
  private final Map<String, String> abandoned = new ConcurrentHashMap<>();

  /** Sends a post once, without retrying. Thread-safe; may block. */
  public interface Rooms {
    PostAttempt post(String room, ChatEntry entry) throws InterruptedException;
  }

  /** Changes the cluster, for example by adding a node, and returns when the change is complete. */
  public interface Change {
    void make() throws InterruptedException;
  }

  /** {@code first} starts after one third of the posts, and {@code second} after two thirds. */
  public Replay(ChatInput input, Rooms rooms, Pace pace, Change first, Change second) {
    this.input = input;
    this.rooms = rooms;
    this.gate = new ReplayGate(pace, input.posts(), first, second);
  }

  /** Returns when every room is finished or abandoned and both changes are complete. */
  public ReplayResult run() throws InterruptedException {
    long beginNanos = System.nanoTime();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      input.rooms().forEach((room, posts) -> threads.execute(() -> replay(room, posts)));
    }
    var total = Duration.ofNanos(System.nanoTime() - beginNanos);
    gate.awaitChanges();
    return new ReplayResult(
        byRoom,
        abandoned,
        new ReplayResult.Timing(
            total, percentile(50), percentile(99), percentile(100), retries.get()),
        gate.failure().map(Throwable::toString));
  }

  /** The number of posts acknowledged so far. Thread-safe. */
  public int acknowledged() {
    return acknowledged.get();
  }

  private void replay(String room, List<ChatPost> posts) {
    byRoom.put(room, 0);
    var decision = RoomReplay.begin(posts.size());
    long beginNanos = 0;
    try {
      while (decision.step() instanceof RoomReplay.Step.Send(int sequence, Duration pause)) {
        if (decision.replay().failures() == 0) {
          gate.pass();
          beginNanos = System.nanoTime();
        } else {
          retries.incrementAndGet();
          TimeUnit.NANOSECONDS.sleep(pause.toNanos());
        }
        var post = posts.get(sequence - 1);
        var attempt = rooms.post(room, new ChatEntry(sequence, post.user(), post.text()));
        decision = decision.replay().on(attempt);
        if (attempt instanceof PostAttempt.Acknowledged) {
          nanos.recordValue(System.nanoTime() - beginNanos);
          byRoom.put(room, sequence);
          acknowledged.incrementAndGet();
        }
      }
      if (decision.step() instanceof RoomReplay.Step.Abandoned(String detail)) {
        abandoned.put(room, detail);
      }
    } catch (InterruptedException e) {
      abandoned.put(room, "interrupted");
    } catch (RuntimeException e) {
      abandoned.put(room, e.toString());
    }
  }

  private Duration percentile(double percentile) {
    return Duration.ofNanos(nanos.getValueAtPercentile(percentile));
  }
}

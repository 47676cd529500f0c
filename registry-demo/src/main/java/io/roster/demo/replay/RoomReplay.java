package io.roster.demo.replay;

import java.time.Duration;

/**
 * The retry logic for one room. A post is sent only after the previous one was acknowledged, and a
 * retry keeps its sequence number. The room therefore stores every post once and in order.
 *
 * @param failures the failed attempts of the current post
 */
public record RoomReplay(int posts, int acknowledged, int failures) {

  public static final int ATTEMPTS_MAX = 100;

  private static final Duration PAUSE_MIN = Duration.ofMillis(10);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  public sealed interface Step {

    /** Send the post with this sequence number after the pause. */
    record Send(int sequence, Duration pause) implements Step {}

    record Finished() implements Step {}

    record Abandoned(String detail) implements Step {}
  }

  public record Decision(RoomReplay replay, Step step) {}

  public static Decision begin(int posts) {
    var replay = new RoomReplay(posts, 0, 0);
    return new Decision(replay, replay.next());
  }

  public Decision on(PostAttempt attempt) {
    return switch (attempt) {
      case PostAttempt.Acknowledged _ -> {
        var replay = new RoomReplay(posts, acknowledged + 1, 0);
        yield new Decision(replay, replay.next());
      }
      case PostAttempt.Unknown(String detail) -> retry(detail);
      case PostAttempt.NotYet(String detail) -> retry(detail);
      case PostAttempt.Refused(String detail) -> new Decision(this, new Step.Abandoned(detail));
    };
  }

  private Step next() {
    return acknowledged == posts
        ? new Step.Finished()
        : new Step.Send(acknowledged + 1, Duration.ZERO);
  }

  private Decision retry(String detail) {
    var replay = new RoomReplay(posts, acknowledged, failures + 1);
    if (replay.failures == ATTEMPTS_MAX) {
      return new Decision(
          replay,
          new Step.Abandoned(
              "post %d: no answer in %d attempts, the last: %s"
                  .formatted(acknowledged + 1, ATTEMPTS_MAX, detail)));
    }
    return new Decision(replay, new Step.Send(acknowledged + 1, replay.pause()));
  }

  /*
   * Exponential backoff.
   */
  private Duration pause() {
    var pause = PAUSE_MIN.multipliedBy(1L << Math.min(failures - 1, 10));
    return pause.compareTo(PAUSE_MAX) < 0 ? pause : PAUSE_MAX;
  }
}

package io.roster.demo.chat;

/** A room's reply to a post. Only {@link Applied} changes the room. */
public sealed interface PostOutcome {

  record Applied(long sequence) implements PostOutcome {}

  /** The room already has this post. */
  record Repeated(long sequence) implements PostOutcome {}

  /** An earlier post is missing. */
  record OutOfSequence(long expected, long got) implements PostOutcome {}

  /** The room has a different post with this number. */
  record Conflicting(long sequence) implements PostOutcome {}
}

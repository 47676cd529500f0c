package io.roster.demo.replay;

/** The result of one attempt to post. */
public sealed interface PostAttempt {
  record Acknowledged() implements PostAttempt {}

  /** The post may have been applied. */
  record Unknown(String detail) implements PostAttempt {}

  /** The post was not applied, but a retry may succeed. */
  record NotYet(String detail) implements PostAttempt {}

  /** A retry cannot succeed. */
  record Refused(String detail) implements PostAttempt {}
}

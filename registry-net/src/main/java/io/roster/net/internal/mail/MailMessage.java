package io.roster.net.internal.mail;

import io.roster.core.server.ReplyTo;
import java.util.UUID;

/** What nodes send to a worker about its stored messages. Clients cannot send these. */
public sealed interface MailMessage {

  String ALIAS = "Mail";

  /**
   * One attempt of a reliable send.
   *
   * @param origin a random id of the sender's outbox
   * @param previous the number that the receiver must have handled before; zero for none
   * @param stampMillis the sender has stored this time, or a later one
   * @param fence the last fence of the store that the sender knew before it stored this attempt.
   *     Zero if a node of cluster version 9 has sent it or passed it on
   */
  record Post(
      ReplyTo<Answer> replyTo,
      long origin,
      long number,
      long previous,
      long stampMillis,
      String sender,
      Packed message,
      long fence)
      implements MailMessage {}

  /**
   * The sender has forgotten all up to {@code number}. No attempt of those has a later stamp.
   *
   * @param fence as in a {@link Post}
   */
  record Release(long origin, long number, long stampMillis, long fence) implements MailMessage {}

  /** A publication for a stored subscription. */
  record Notice(String topic, Packed message) implements MailMessage {}

  /** Starts a stored worker, so that it does what is due. */
  record Poke(ReplyTo<Answer> replyTo) implements MailMessage {}

  /** An operator retries or discards a dead letter. */
  record Decision(ReplyTo<Answer> replyTo, UUID letter, boolean isRetry) implements MailMessage {}

  /**
   * Stores the row as the worker's code derives it: with its labels, its view, its expiry and an
   * initial state that it has left out. The answer follows the write. It is {@code MISSING} without
   * a view, and {@code WAIT} if the derivation of the view has thrown. Its name is part of the wire
   * format, and covers only one of its uses.
   */
  record FillView(ReplyTo<Answer> replyTo) implements MailMessage {}

  /** The answer is {@code MISSING} if a deletion has ended this life of the worker. */
  record Probe(ReplyTo<Answer> replyTo, long life) implements MailMessage {}

  /** The reply to any of the others. */
  record Answer(Kind kind, long millis) implements MailMessage {

    public static final Answer DONE = new Answer(Kind.DONE, 0);
    public static final Answer BUSY = new Answer(Kind.BUSY, 0);
    public static final Answer MISSING = new Answer(Kind.MISSING, 0);

    /** Append only. */
    public enum Kind {
      DONE,
      /** It has not been handled, or that is unknown. */
      BUSY,
      /** The handler has thrown. The next attempt may come after {@code millis}. */
      WAIT,
      /** The next attempt needs a stamp above {@code millis}. */
      STALE,
      /** There is no such worker, or no such dead letter. */
      MISSING
    }
  }
}

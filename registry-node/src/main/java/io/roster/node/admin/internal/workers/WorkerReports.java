package io.roster.node.admin.internal.workers;

import com.google.common.base.Ascii;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.Packed;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.fleet.internal.mail.Addressee;
import io.roster.node.fleet.internal.mail.DeadLetter;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.mail.StoredOutbox;
import io.roster.node.fleet.internal.mail.StoredTimer;
import io.roster.node.fleet.internal.mail.TickRule;
import io.roster.node.fleet.internal.query.StoredWorker;
import io.roster.node.fleet.internal.query.WorkerInspector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts a stored worker and its messages to JSON. What cannot be converted is replaced by the
 * reason. The components of the nested records are JSON keys.
 */
public record WorkerReports(WorkerInspector inspector, JsonMessages messages) {

  private static final int LISTED_MAX = 100;
  private static final int LISTED_BYTES_MAX = 10_000;
  private static final int REASON_CHARS_MAX = 1_000;

  /**
   * A stored worker.
   *
   * @param version zero without a state
   * @param bytes the size of the encoded state
   * @param state null if there is none, or this node cannot read it
   * @param expiresMs zero for never, and while it has messages
   * @param notes what is missing or cut, and why
   */
  public record Report(
      String name,
      String type,
      boolean deleted,
      int version,
      int bytes,
      JsonElement state,
      List<String> tags,
      List<String> topics,
      long expiresMs,
      int rememberedCalls,
      Listing<TimerRow> timers,
      Listing<SendRow> sends,
      Listing<LetterRow> deadLetters,
      List<String> notes) {}

  /** The first {@code rows} of {@code count}. */
  public record Listing<T>(int count, List<T> rows) {}

  /**
   * A timer.
   *
   * @param periodMs zero unless it repeats with a period
   * @param cron empty, like {@code zone}, unless it is a calendar timer
   */
  public record TimerRow(
      String key,
      long dueMs,
      long periodMs,
      String cron,
      String zone,
      boolean latestOnly,
      int failures,
      Content message) {}

  public record SendRow(String id, String to, long sentMs, Content message) {}

  /**
   * A dead letter.
   *
   * @param worker the worker that keeps it
   * @param atMs the time of the last attempt
   * @param retrying whether a retry has been accepted, and has yet to run
   */
  public record LetterRow(
      String worker,
      String id,
      String from,
      String to,
      int attempts,
      long atMs,
      boolean retrying,
      String reason,
      Content message) {}

  /** A message. If {@code value} is null, {@code problem} gives the reason. */
  public record Content(String type, int bytes, JsonElement value, String problem) {}

  Report report(StoredWorker worker) {
    var notes = new ArrayList<>(worker.problems());
    JsonElement state = JsonNull.INSTANCE;
    try {
      state = inspector.stateOf(worker).map(messages::writeState).orElse(state);
    } catch (CodecException | RuntimeException e) {
      notes.add("its state cannot be shown: " + cut(e.getMessage()));
    }
    Mail mail = worker.mail();
    String type = worker.ownership().type();
    var timers = mail.timers().stream().sorted(Comparator.comparingLong(StoredTimer::dueMillis));
    return new Report(
        worker.name().value(),
        type,
        worker.isDeleted(),
        worker.row().state().isPresent() ? worker.row().version() : 0,
        worker.row().state().map(ByteString::size).orElse(0),
        state,
        Labels.tagsIn(worker.row().labels(), type),
        Labels.topicsIn(worker.row().labels()),
        mail.hasMessages() ? 0 : mail.expiresMillis(),
        mail.calls().calls().size(),
        first("timers", timers.toList(), this::timer, notes),
        first("unconfirmed sends", mail.outbox().entries(), it -> send(mail.outbox(), it), notes),
        first("dead letters", mail.dead(), it -> letter(worker, it, listed(it.message())), notes),
        List.copyOf(notes));
  }

  private static <T, R> Listing<R> first(
      String what, List<T> all, Function<T, R> row, List<String> notes) {
    if (all.size() > LISTED_MAX) {
      notes.add(
          String.format(
              Locale.ROOT, "only the first %d of %,d %s are listed", LISTED_MAX, all.size(), what));
    }
    return new Listing<>(all.size(), all.stream().limit(LISTED_MAX).map(row).toList());
  }

  private TimerRow timer(StoredTimer it) {
    Optional<TickRule> calendar = it.rule().filter(_ -> it.isCron());
    return new TimerRow(
        it.key(),
        it.dueMillis(),
        it.periodMillis(),
        calendar.map(TickRule::cron).orElse(""),
        calendar.map(rule -> rule.zone().getId()).orElse(""),
        it.rule().filter(TickRule::skipsMissed).isPresent(),
        it.failures(),
        listed(it.message()));
  }

  private SendRow send(StoredOutbox outbox, StoredOutbox.Entry it) {
    return new SendRow(
        outbox.idOf(it).toString(), it.to().worker(), it.millis(), listed(it.message()));
  }

  /** With its whole message. */
  LetterRow letter(StoredWorker worker, DeadLetter letter) {
    return letter(worker, letter, content(letter.message()));
  }

  /** Without the values of the messages. */
  List<LetterRow> letters(StoredWorker worker) {
    return worker.mail().dead().stream()
        .map(it -> letter(worker, it, absent(it.message(), "not listed")))
        .toList();
  }

  private static LetterRow letter(StoredWorker worker, DeadLetter letter, Content message) {
    return new LetterRow(
        worker.name().value(),
        letter.id().toString(),
        letter.source(),
        letter.to().map(Addressee::worker).orElse(worker.name().value()),
        letter.attempts(),
        letter.millis(),
        letter.isRetried(),
        cut(letter.reason()),
        message);
  }

  private Content listed(Packed message) {
    return message.value().length > LISTED_BYTES_MAX
        ? absent(message, "too large to list")
        : content(message);
  }

  private Content content(Packed packed) {
    try {
      Object message = inspector.unpack(packed);
      Class<?> registered = messages.types().get(packed.type());
      boolean isVariant = registered != null && registered.isInterface() && registered.isSealed();
      String type = packed.type() + (isVariant ? "." + message.getClass().getSimpleName() : "");
      return new Content(type, packed.value().length, messages.write(message), "");
    } catch (CodecException | RuntimeException e) {
      return absent(packed, "cannot be shown: " + cut(e.getMessage()));
    }
  }

  private static Content absent(Packed message, String problem) {
    return new Content(message.type(), message.value().length, JsonNull.INSTANCE, problem);
  }

  private static String cut(@Nullable String text) {
    return Ascii.truncate(String.valueOf(text), REASON_CHARS_MAX, "…");
  }
}

package io.roster.node.cli.internal.workers;

import com.google.common.base.CharMatcher;
import com.google.gson.JsonElement;
import io.roster.node.admin.Json;
import io.roster.node.admin.internal.workers.WorkerReports.Content;
import io.roster.node.admin.internal.workers.WorkerReports.LetterRow;
import io.roster.node.admin.internal.workers.WorkerReports.Report;
import io.roster.node.admin.internal.workers.WorkerReports.TimerRow;
import io.roster.node.cli.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Prints a stored worker or a dead letter, given as the JSON of the admin port. */
record WorkerText(PrintWriter out) {

  void printWorker(JsonElement json) {
    var worker = Json.read(json, Report.class);
    fact("worker", worker.name());
    fact("type", worker.type());
    if (worker.version() > 0) {
      fact("version", worker.version());
      fact("size", worker.bytes() + " B");
    }
    fact("tags", String.join(", ", worker.tags()));
    fact("topics", String.join(", ", worker.topics()));
    fact("expires", worker.expiresMs() == 0 ? "" : time(worker.expiresMs()));
    fact("remembered calls", worker.rememberedCalls());
    fact("state", worker.state().isJsonNull() ? "" : worker.state());
    worker.notes().forEach(note -> fact("note", note));
    var timers = new Table("timer", "due", "period", "failures", "message");
    for (var it : worker.timers().rows()) {
      timers.row(it.key(), time(it.dueMs()), period(it), it.failures(), text(it.message()));
    }
    var sends = new Table("unconfirmed send", "to", "sent", "message");
    for (var it : worker.sends().rows()) {
      sends.row(it.id(), it.to(), time(it.sentMs()), text(it.message()));
    }
    var letters = new Table("dead letter", "from", "to", "attempts", "reason", "message");
    for (var it : worker.deadLetters().rows()) {
      letters.row(it.id(), it.from(), it.to(), it.attempts(), reason(it), text(it.message()));
    }
    for (Table table : List.of(timers, sends, letters)) {
      if (table.size() > 0) {
        out.println();
        table.print(out);
      }
    }
    out.flush();
  }

  void printLetter(JsonElement json) {
    var letter = Json.read(json, LetterRow.class);
    fact("from", letter.from());
    fact("to", letter.to());
    fact("attempts", letter.attempts());
    fact("last attempt", time(letter.atMs()));
    fact("reason", reason(letter));
    fact("message", text(letter.message()));
    out.flush();
  }

  void printLetters(Iterable<JsonElement> letters) {
    var table = new Table("worker", "dead letter", "from", "to", "last attempt", "reason");
    for (JsonElement json : letters) {
      var it = Json.read(json, LetterRow.class);
      table.row(it.worker(), it.id(), it.from(), it.to(), time(it.atMs()), reason(it));
    }
    table.print(out);
  }

  /** As in a {@link Table}, data cannot control the terminal. */
  private void fact(String name, Object value) {
    String safe = CharMatcher.javaIsoControl().replaceFrom(value.toString(), '?');
    out.printf("%-17s %s%n", name, safe.isEmpty() ? "-" : safe);
  }

  private static String text(Content message) {
    return message.problem().isEmpty()
        ? message.type() + " " + message.value()
        : "%s (%s B, %s)".formatted(message.type(), message.bytes(), message.problem());
  }

  private static String reason(LetterRow letter) {
    return (letter.retrying() ? "(retrying) " : "") + letter.reason();
  }

  private static String period(TimerRow timer) {
    String period = timer.periodMs() == 0 ? "-" : Duration.ofMillis(timer.periodMs()).toString();
    return (timer.cron().isEmpty() ? period : timer.cron() + " " + timer.zone())
        + (timer.latestOnly() ? ", latest only" : "");
  }

  private static Instant time(long millis) {
    return Instant.ofEpochMilli(millis);
  }
}

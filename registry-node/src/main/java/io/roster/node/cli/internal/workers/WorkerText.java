package io.roster.node.cli.internal.workers;

import com.google.common.base.CharMatcher;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.node.cli.Table;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Prints a stored worker or a dead letter, given as the JSON of the admin port. */
record WorkerText(PrintWriter out) {

  void printWorker(JsonObject worker) {
    fact("worker", text(worker, "name"));
    fact("type", text(worker, "type"));
    if (worker.get("version").getAsInt() > 0) {
      fact("version", text(worker, "version"));
      fact("size", text(worker, "bytes") + " B");
    }
    fact("tags", joined(worker, "tags"));
    fact("topics", joined(worker, "topics"));
    fact("expires", worker.get("expiresMs").getAsLong() == 0 ? "" : time(worker, "expiresMs"));
    fact("remembered calls", text(worker, "rememberedCalls"));
    fact("state", worker.get("state").isJsonNull() ? "" : worker.get("state").toString());
    worker.getAsJsonArray("notes").forEach(note -> fact("note", note.getAsString()));
    table(
        new Table("timer", "due", "period", "failures", "message"),
        worker.getAsJsonObject("timers"),
        it -> List.of(text(it, "key"), time(it, "dueMs"), period(it), text(it, "failures")));
    table(
        new Table("unconfirmed send", "to", "sent", "message"),
        worker.getAsJsonObject("sends"),
        it -> List.of(text(it, "id"), text(it, "to"), time(it, "sentMs")));
    table(
        new Table("dead letter", "from", "to", "attempts", "reason", "message"),
        worker.getAsJsonObject("deadLetters"),
        it ->
            List.of(
                text(it, "id"),
                text(it, "from"),
                text(it, "to"),
                text(it, "attempts"),
                reason(it)));
    out.flush();
  }

  void printLetter(JsonObject letter) {
    fact("from", text(letter, "from"));
    fact("to", text(letter, "to"));
    fact("attempts", text(letter, "attempts"));
    fact("last attempt", time(letter, "atMs"));
    fact("reason", reason(letter));
    fact("message", message(letter));
    out.flush();
  }

  void printLetters(Iterable<JsonElement> letters) {
    var table = new Table("worker", "dead letter", "from", "to", "last attempt", "reason");
    for (JsonElement letter : letters) {
      JsonObject it = letter.getAsJsonObject();
      table.row(
          text(it, "worker"),
          text(it, "id"),
          text(it, "from"),
          text(it, "to"),
          time(it, "atMs"),
          reason(it));
    }
    table.print(out);
  }

  /** As in a {@link Table}, data cannot control the terminal. */
  private void fact(String name, String value) {
    String safe = CharMatcher.javaIsoControl().replaceFrom(value, '?');
    out.printf("%-17s %s%n", name, safe.isEmpty() ? "-" : safe);
  }

  /** The last column is the message. */
  private void table(Table table, JsonObject listing, Function<JsonObject, List<String>> cells) {
    for (JsonElement row : listing.getAsJsonArray("rows")) {
      var all = new ArrayList<>(cells.apply(row.getAsJsonObject()));
      all.add(message(row.getAsJsonObject()));
      table.row(all.toArray());
    }
    if (table.size() > 0) {
      out.println();
      table.print(out);
    }
  }

  private static String message(JsonObject row) {
    JsonObject message = row.getAsJsonObject("message");
    String problem = text(message, "problem");
    return text(message, "type")
        + " "
        + (problem.isEmpty()
            ? message.get("value").toString()
            : "(%s B, %s)".formatted(text(message, "bytes"), problem));
  }

  private static String reason(JsonObject letter) {
    return (letter.get("retrying").getAsBoolean() ? "(retrying) " : "") + text(letter, "reason");
  }

  private static String period(JsonObject timer) {
    long millis = timer.get("periodMs").getAsLong();
    String period = millis == 0 ? "-" : Duration.ofMillis(millis).toString();
    if (!timer.has("cron")) {
      return period; // an older node
    }
    String cron = text(timer, "cron");
    return (cron.isEmpty() ? period : cron + " " + text(timer, "zone"))
        + (timer.get("latestOnly").getAsBoolean() ? ", latest only" : "");
  }

  private static String joined(JsonObject object, String key) {
    return object.getAsJsonArray(key).asList().stream()
        .map(JsonElement::getAsString)
        .collect(Collectors.joining(", "));
  }

  private static String time(JsonObject object, String key) {
    return Instant.ofEpochMilli(object.get(key).getAsLong()).toString();
  }

  private static String text(JsonObject object, String key) {
    return object.get(key).getAsString();
  }
}

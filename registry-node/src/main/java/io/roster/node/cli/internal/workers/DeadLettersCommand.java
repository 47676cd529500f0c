package io.roster.node.cli.internal.workers;

import static io.roster.node.cli.internal.console.AdminClient.segment;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.core.identity.ProcessName;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster dead-letters}: shows and resolves the messages that workers gave up. */
@Command(
    name = "dead-letters",
    description = "Lists the stored messages that have failed too often. Retries or discards them.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class DeadLettersCommand implements RosterCommand {

  private static final int LIMIT_MAX = 1_000;

  /** One request may cover a worker with a thousand letters. */
  private static final Duration SWEEP_TIMEOUT = Duration.ofMinutes(10);

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return list(admin, options);
  }

  @Command(description = "Lists the dead letters of the cluster. This is the default.")
  int list(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    var letters = options.select(admin.client(), "/dead-letters", LIMIT_MAX, "");
    return admin.list("dead letters", letters, new WorkerText(admin.out())::printLetters);
  }

  @Command(description = "Prints a dead letter with its message as JSON.")
  int read(@Mixin AdminConsole admin, @Mixin LetterName letter) {
    JsonElement found = admin.client().get(letter.path());
    return admin.show(found.getAsJsonObject(), new WorkerText(admin.out())::printLetter);
  }

  @Command(description = "Tries a dead letter again. If it fails, it is listed again.")
  int retry(@Mixin AdminConsole admin, @Mixin LetterName letter) {
    return admin.post(
        letter.path() + "/retry", "", _ -> "retrying; if it fails, it is listed again");
  }

  @Command(description = "Deletes a dead letter.")
  int discard(@Mixin AdminConsole admin, @Mixin LetterName letter) {
    var response = admin.client().request("DELETE", letter.path(), "", Duration.ofSeconds(30));
    return admin.print(response, _ -> "discarded");
  }

  @Command(name = "retry-all", description = "Tries all dead letters of a worker type again.")
  int retryAll(@Mixin AdminConsole admin, @Mixin TypeName type) {
    return sweep(admin, "/dead-letters/retry-all?type=" + segment(type.alias), "retrying");
  }

  @Command(name = "discard-all", description = "Deletes all dead letters of a worker type.")
  int discardAll(@Mixin AdminConsole admin, @Mixin TypeName type) {
    return sweep(admin, "/dead-letters/discard-all?type=" + segment(type.alias), "discarded");
  }

  private static int sweep(AdminConsole admin, String path, String verb) {
    AdminClient client = admin.client();
    long letters = 0;
    var unconfirmed = new JsonArray();
    String next = "";
    do {
      JsonObject part =
          client
              .request("POST", path + "&after=" + segment(next), "", SWEEP_TIMEOUT)
              .getAsJsonObject();
      letters += part.get("letters").getAsLong();
      unconfirmed.addAll(part.getAsJsonArray("unconfirmed"));
      next = part.get("next").getAsString();
      if (!next.isEmpty()) {
        admin.note("%s %d so far".formatted(verb, letters));
      }
    } while (!next.isEmpty());
    var result = new JsonObject();
    result.addProperty("letters", letters);
    result.add("unconfirmed", unconfirmed);
    admin.print(result, it -> "dead letters %s: %s".formatted(verb, it.get("letters")));
    unconfirmed.forEach(
        worker -> admin.hint("worker " + worker + " did not confirm; see 'roster workers'"));
    return unconfirmed.isEmpty() ? OK : FAILED;
  }

  static final class TypeName {
    @Parameters(paramLabel = "TYPE", description = "The type of the workers that keep them.")
    String alias = "";
  }

  static final class LetterName {

    @Parameters(index = "0", paramLabel = "WORKER", description = "The worker that keeps it.")
    String worker = "";

    @Parameters(index = "1", paramLabel = "LETTER", description = "The letter's id.")
    String id = "";

    String path() {
      if (id.isEmpty()) {
        throw CommandFailure.usage("expected the id of a dead letter, got: nothing");
      }
      return "/dead-letters/" + segment(new ProcessName(worker).value()) + "/" + segment(id);
    }
  }
}

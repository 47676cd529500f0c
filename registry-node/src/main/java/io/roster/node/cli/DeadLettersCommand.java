package io.roster.node.cli;

import static io.roster.node.cli.AdminClient.segment;

import com.google.gson.JsonElement;
import io.roster.core.identity.ProcessName;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster dead-letters}. */
@Command(
    name = "dead-letters",
    description = "Lists the stored messages that have failed too often. Retries or discards one.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class DeadLettersCommand implements RosterCommand {

  private static final int LIMIT_MAX = 1_000;

  @Mixin private AdminConsole admin;
  @Mixin private PageOptions page;

  @Override
  public Integer call() {
    return list(admin, page);
  }

  @Command(description = "Lists the dead letters of the cluster. This is the default.")
  int list(@Mixin AdminConsole admin, @Mixin PageOptions page) {
    if (page.limit < 1 || page.limit > LIMIT_MAX) {
      throw CommandFailure.usage(
          "option --limit: expected 1 to " + LIMIT_MAX + ", got: " + page.limit);
    }
    var response =
        admin
            .client()
            .getPage("/dead-letters?after=" + segment(page.after) + "&limit=" + page.limit);
    List<JsonElement> letters = response.body().getAsJsonArray().asList();
    if (admin.isJson()) {
      admin.print(response.body().toString());
    } else {
      new WorkerText(admin.out()).printLetters(letters);
    }
    if (response.hasMore()) {
      String last = letters.getLast().getAsJsonObject().get("worker").getAsString();
      admin.hint(
          "There are more dead letters. Continue with --after " + WorkersCommand.quoted(last));
    }
    return OK;
  }

  @Command(description = "Prints a dead letter with its message as JSON.")
  int read(@Mixin AdminConsole admin, @Mixin LetterName letter) {
    JsonElement found = admin.client().get(letter.path());
    if (admin.isJson()) {
      return admin.print(found.toString());
    }
    new WorkerText(admin.out()).printLetter(found.getAsJsonObject());
    return OK;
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

  static final class PageOptions {

    @Option(
        names = "--after",
        paramLabel = "WORKER",
        description = "List the letters of the workers after this name.")
    String after = "";

    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "Stop after the worker that has the Nth letter, 1 to 1000. Default: 100.")
    int limit = 100;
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

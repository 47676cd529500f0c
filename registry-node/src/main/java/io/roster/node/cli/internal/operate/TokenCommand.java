package io.roster.node.cli.internal.operate;

import io.roster.node.admin.Json;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.JsonOption;
import io.roster.node.cli.RosterCommand;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code roster token}: creates a token for the HTTP port. */
@Command(
    name = "token",
    description = {
      "Creates a token for the HTTP port, prints it, and adds its hash to a file.",
      "Running nodes reload the file. To revoke a token, delete its line."
    },
    footer = {
      "",
      "For example:",
      "  roster token shop --verbs call --prefix cart/ --message cart.Add",
      "  roster node --name a --http-port 7401 --http-tokens-file http-tokens.jsonl"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class TokenCommand implements RosterCommand {

  @Spec private CommandSpec spec;
  @Mixin private JsonOption json;

  @Parameters(
      paramLabel = "NAME",
      description = "The program that uses it. Keep the name when you replace a token.")
  private String name;

  @Option(
      names = "--verbs",
      paramLabel = "VERB",
      split = ",",
      required = true,
      description = "Any of call, cast, find, watch, register and lock.")
  private List<Verb> verbs;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      split = ",",
      required = true,
      description = "Prefix of names, locks and groups, or '*' for all. Repeatable.")
  private List<String> prefixes;

  @Option(
      names = "--message",
      paramLabel = "TYPE",
      split = ",",
      description = "For call and cast: one of 'roster types', 'cart.*' or '*'. Repeatable.")
  private List<String> messages = List.of();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      defaultValue = "http-tokens.jsonl",
      description = "The tokens file. Default: ${DEFAULT-VALUE}.")
  private Path file;

  @Override
  public Integer call() {
    if (messages.isEmpty() && (verbs.contains(Verb.CALL) || verbs.contains(Verb.CAST))) {
      throw CommandFailure.usage("expected --message with call or cast, got: none");
    }
    try {
      String token = HttpTokens.issue(file, name, verbs, prefixes, messages);
      spec.commandLine()
          .getOut()
          .println(
              json.isOn() ? Json.line(Map.of("token", token, "file", file.toString())) : token);
      return OK;
    } catch (IOException e) {
      throw CommandFailure.failed(
          "cannot add a token to %s: %s".formatted(file, e.getClass().getSimpleName()));
    }
  }
}

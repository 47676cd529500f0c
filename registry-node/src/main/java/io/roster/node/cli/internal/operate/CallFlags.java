package io.roster.node.cli.internal.operate;

import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.common.internal.json.JsonMessages;
import picocli.CommandLine.Option;

/** The picocli mixin of the commands that print a reply. */
final class CallFlags {
  @Option(
      names = "--timeout",
      paramLabel = "MS",
      defaultValue = "5000",
      description = "Timeout. Default: ${DEFAULT-VALUE}.")
  long timeoutMs;

  @Option(
      names = "--protobuf",
      paramLabel = "FORM",
      description =
          "'standard' prints the names of variants. Protobuf messages always have their standard JSON.")
  private String form = "";

  String query() {
    return "timeout="
        + timeoutMs
        + (form.isEmpty() ? "" : "&" + JsonMessages.FORM + "=" + AdminClient.segment(form));
  }
}

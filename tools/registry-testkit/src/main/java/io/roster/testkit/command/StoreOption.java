package io.roster.testkit.command;

import io.roster.testkit.drill.workers.StoreChoice;
import picocli.CommandLine.Option;

/** The option {@code --store} of a drill. */
@SuppressWarnings("NullAway.Init") // picocli sets the field
final class StoreOption {
  @Option(
      names = "--store",
      paramLabel = "URL",
      defaultValue = "memory",
      description =
          "memory; postgres, for a temporary server; jdbc:postgresql://HOST/DATABASE; or"
              + " jdbc:sqlite:FILE. Default: ${DEFAULT-VALUE}.")
  private String store;

  StoreChoice choice() {
    return new StoreChoice(store);
  }
}

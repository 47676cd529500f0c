package io.roster.node.cli;

import picocli.CommandLine.Option;

/** The picocli mixin for {@code --json}. */
public final class JsonOption {

  @Option(names = "--json", description = "Print JSON instead of text.")
  private boolean json;

  public boolean isOn() {
    return json;
  }
}

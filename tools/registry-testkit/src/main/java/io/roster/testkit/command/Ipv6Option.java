package io.roster.testkit.command;

import picocli.CommandLine.Option;

/** The option {@code --ipv6} of the drills that use network namespaces. */
final class Ipv6Option {
  @Option(
      names = "--ipv6",
      description = "Run the nodes in network namespaces that have only IPv6.")
  private boolean isOn;

  boolean isOn() {
    return isOn;
  }
}

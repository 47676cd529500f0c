package io.roster.node.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;

/** The list of commands in {@code roster --help}, by topic. */
final class CommandTopics {

  private static final int NAME_WIDTH = 18;

  private record Topic(String heading, List<String> commands) {
    Topic(String heading, String commands) {
      this(heading, List.of(commands.split(" ", -1)));
    }
  }

  private static final List<Topic> TOPICS =
      List.of(
          new Topic(
              "Use the registry",
              "cluster register watch lock names whereis locks leases groups conflicts history"),
          new Topic("Send messages", "call send types topics rpc"),
          new Topic("Manage workers", "workers moves dead-letters kill drain undrain"),
          new Topic("Run a node", "node certs token store"),
          new Topic("Check the cluster", "page members doctor nodes ps"),
          new Topic(
              "Maintain the cluster", "export import unfreeze keys finish-upgrade declare-gone"),
          new Topic("Test Roster", "demo drill sim bench"));

  private CommandTopics() {}

  /** Leaves out the commands that are not installed, and ends with those that have no topic. */
  static String render(Help help) {
    var rest = new LinkedHashMap<>(help.subcommands());
    var text = new StringBuilder();
    TOPICS.forEach(topic -> text.append(take(help, topic, rest)));
    return text + take(help, new Topic("Other commands", List.copyOf(rest.keySet())), rest);
  }

  private static String take(Help help, Topic topic, Map<String, Help> rest) {
    int width = help.commandSpec().usageMessage().width();
    var table =
        TextTable.forColumns(
            help.colorScheme(),
            new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
            new Column(width - NAME_WIDTH, 0, Column.Overflow.WRAP));
    for (String name : topic.commands()) {
      Help command = rest.remove(name);
      if (command != null) {
        var usage = command.commandSpec().usageMessage();
        String[] lines = usage.header().length > 0 ? usage.header() : usage.description();
        table.addRowValues(name, lines.length == 0 ? "" : lines[0]);
      }
    }
    return table.rowCount() == 0 ? "" : "%n%s:%n%s".formatted(topic.heading(), table);
  }
}

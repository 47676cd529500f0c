package io.roster.node.cli.internal.registry;

import io.roster.core.identity.ProcessName;
import io.roster.net.client.Announcement;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.StopSignals;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster register}: holds a name for a program outside the cluster. */
@Command(
    name = "register",
    customSynopsis = "roster register [OPTIONS] NAME [KEY=VALUE...] [-- COMMAND...]",
    description = {
      "Keeps a name registered until Ctrl-C or the end of a command.",
      "Waits for the cluster and for another owner, and then starts the command. Registers the name"
          + " again after any loss, while the command keeps running."
    },
    preprocessor = ChildCommand.Hidden.class)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class RegisterCommand implements RosterCommand {
  private static final Duration POLL = Duration.ofMillis(200);

  private record Event(String event, String name) {}

  @Mixin private ClientConsole console;
  @Mixin private ChildCommand child;

  @Parameters(index = "0", paramLabel = "NAME", description = "The global name.")
  private String name;

  @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "Its metadata.")
  private List<String> pairs = new ArrayList<>();

  @Override
  public Integer call() {
    var _ = new ProcessName(name);
    Map<String, String> metadata = metadata();
    List<String> words = child.words();
    Duration ttl = child.timeToLive();
    Duration stopGrace = child.stopGrace();
    return console.run(
        words.isEmpty() ? OK : StopSignals.FORCED,
        client -> {
          try (var announcement = client.announce(name, metadata, ttl)) {
            awaitFirst(client, announcement);
            return words.isEmpty()
                ? reportUntilInterrupted(announcement)
                : run(announcement, words, stopGrace);
          }
        });
  }

  private Map<String, String> metadata() {
    var metadata = new HashMap<String, String>();
    for (String pair : pairs) {
      int equals = pair.indexOf('=');
      if (equals < 1) {
        throw CommandFailure.usage("expected KEY=VALUE, or -- before a command, got: " + pair);
      }
      String key = pair.substring(0, equals);
      if (metadata.put(key, pair.substring(equals + 1)) != null) {
        throw CommandFailure.usage("expected each key once, got: " + key + " twice");
      }
    }
    return metadata;
  }

  private void awaitFirst(RosterClient client, Announcement announcement)
      throws InterruptedException {
    if (announcement.awaitRegistered(ClientConsole.SILENCE_MAX)) {
      return;
    }
    if (client.node().isEmpty()) {
      console.noteNoNode();
    } else {
      console.note("waiting until " + name + " is free and the cluster can grant it");
    }
    var _ = announcement.awaitRegistered(ChronoUnit.FOREVER.getDuration());
  }

  private int reportUntilInterrupted(Announcement announcement) throws InterruptedException {
    for (boolean isRegistered = true; ; isRegistered = !isRegistered) {
      print(console.out(), isRegistered ? "registered" : "lost");
      while (announcement.isRegistered() == isRegistered) {
        Thread.sleep(POLL);
      }
    }
  }

  private int run(Announcement announcement, List<String> words, Duration stopGrace) {
    print(console.err(), "registered"); // standard output is the command's
    var group = ChildGroup.wrap(words, Map.of());
    // The name goes first, so that callers stop coming before the command stops.
    var _ = group.await(() -> true, announcement::close, stopGrace);
    announcement.close();
    return group.end(ChildGroup.GRACE);
  }

  private void print(PrintWriter to, String event) {
    console.print(to, event + " " + name, new Event(event, name));
  }
}

package io.roster.node.cli.internal.registry;

import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.node.cli.RosterCommand;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code roster watch}: prints the changes of the names with a prefix. */
@Command(
    name = "watch",
    description = {
      "Prints the names with a prefix and their changes, until Ctrl-C.",
      "Each line begins with registered, updated (other metadata) or unregistered."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class WatchCommand implements RosterCommand {
  /** Longer than the failure of one node delays a watch. */
  private static final int OUTAGE_SECONDS = 10;

  private record Event(String event, String name, Map<String, String> metadata) {}

  @Mixin private ClientConsole console;

  @Parameters(paramLabel = "PREFIX", arity = "0..1", description = "Default: all names.")
  private String prefix = "";

  private final CountDownLatch outputClosed = new CountDownLatch(1);

  @Override
  public Integer call() {
    return console.run(
        OK,
        client -> {
          console.awaitNode(client);
          try (var _ = client.watch(prefix, new Differences())) {
            outputClosed.await();
            return OK;
          }
        });
  }

  /** Leaves out the owners, because a lease gets a new pid whenever it moves to another node. */
  private final class Differences implements NameWatch.Listener {
    private final Map<String, Map<String, String>> printed = new TreeMap<>();

    /** Completes with whether the next snapshot came soon enough to need no word. */
    private CompletableFuture<Boolean> isBackSoon = CompletableFuture.completedFuture(true);

    @Override
    public void onSnapshot(List<NameEntry> names) {
      isBackSoon.complete(true);
      if (!isBackSoon.join()) {
        console.note("the watch is current again");
      }
      var gone = new TreeSet<>(printed.keySet());
      names.forEach(entry -> gone.remove(entry.name()));
      gone.forEach(this::onUnregistered);
      names.forEach(this::onRegistered);
    }

    @Override
    public void onRegistered(NameEntry entry) {
      var before = printed.put(entry.name(), entry.metadata());
      if (!entry.metadata().equals(before)) {
        print(before == null ? "registered" : "updated", entry.name(), entry.metadata());
      }
    }

    @Override
    public void onUnregistered(String name) {
      printed.remove(name);
      print("unregistered", name, Map.of());
    }

    @Override
    public void onOutdated() {
      isBackSoon =
          new CompletableFuture<Boolean>()
              .completeOnTimeout(false, OUTAGE_SECONDS, TimeUnit.SECONDS);
      var _ =
          isBackSoon.thenAccept(
              isBack -> {
                if (!isBack) {
                  console.note("the watch is out of date, and waits for a node that can serve it");
                }
              });
    }

    private void print(String event, String name, Map<String, String> metadata) {
      var sorted = new TreeMap<>(metadata);
      var line = new StringBuilder(event + " " + name);
      sorted.forEach((key, value) -> line.append(' ').append(key).append('=').append(value));
      console.print(console.out(), line.toString(), new Event(event, name, sorted));
      if (console.out().checkError()) {
        outputClosed.countDown();
      }
    }
  }
}

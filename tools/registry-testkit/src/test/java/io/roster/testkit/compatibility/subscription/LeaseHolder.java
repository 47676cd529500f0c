package io.roster.testkit.compatibility.subscription;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Holds a name and a lock with one lease, and keeps one watch. For each line of its input, it
 * checks that all of these still work, and prints the line. It exits at the first failure.
 * Argument: the addresses of the nodes.
 */
public final class LeaseHolder implements NameWatch.Listener {

  /** It outlasts a stall of a slow machine. */
  public static final Duration TIME_TO_LIVE = Duration.ofSeconds(60);

  private static final String NAME = "services/billing";
  private static final Map<String, String> METADATA = Map.of("address", "billing.example:80");
  private static final String LOCK = "services/leader";

  private final Map<String, Map<String, String>> watched = new ConcurrentHashMap<>();
  private final RosterClient client;
  private final Lease lease;
  private final OptionalLong token;

  private LeaseHolder(RosterClient client) {
    this.client = client;
    lease = retried(() -> client.lease(TIME_TO_LIVE));
    var _ = lease.ended().thenAccept(why -> exit(new IllegalStateException("lost: " + why)));
    expect("the name", true, retried(() -> lease.register(NAME, METADATA)));
    token = retried(() -> lease.lock(LOCK, Duration.ZERO));
    expect("the lock", true, token.isPresent());
  }

  public static void main(String[] args) {
    try {
      var client = retried(() -> RosterClient.connect(args[0]));
      var holder = new LeaseHolder(client);
      var _ = retried(() -> client.watch("services/", holder));
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String step = input.readLine(); step != null; step = input.readLine()) {
        holder.check("services/" + step);
        System.out.println(step);
      }
    } catch (Exception e) {
      exit(e);
    }
  }

  /** The rival asks first, because the holder's own requests would win back what it has lost. */
  private void check(String newName) {
    try (Lease rival = retried(() -> client.lease(TIME_TO_LIVE))) {
      expect("a rival's name", false, retried(() -> rival.register(NAME, Map.of())));
      expect("a rival's lock", false, retried(() -> rival.lock(LOCK, Duration.ZERO)).isPresent());
    }
    expect("the token", token, retried(() -> lease.lock(LOCK, Duration.ZERO)));

    expect("a new name", true, retried(() -> lease.register(newName, Map.of())));
    awaitWatched(Map.of(NAME, METADATA, newName, Map.of()));
    retried(
        () -> {
          lease.unregister(newName);
          return newName;
        });
    awaitWatched(Map.of(NAME, METADATA));
  }

  private void awaitWatched(Map<String, Map<String, String>> names) {
    await("the watch to show " + names)
        .atMost(Customer.DEADLINE)
        .until(() -> Map.copyOf(watched), names::equals);
  }

  @Override
  public void onSnapshot(List<NameEntry> names) {
    names.forEach(this::onRegistered);
    Set<String> present = names.stream().map(NameEntry::name).collect(Collectors.toSet());
    watched.keySet().retainAll(present);
  }

  @Override
  public void onRegistered(NameEntry entry) {
    watched.put(entry.name(), entry.metadata());
  }

  @Override
  public void onUnregistered(String name) {
    watched.remove(name);
  }

  /** A request can fail while the client reconnects, or while the name store is rebuilt. */
  private static <T> T retried(Callable<T> request) {
    return await()
        .pollInSameThread() // a lock belongs to its thread
        .pollDelay(Duration.ZERO)
        .atMost(Customer.DEADLINE)
        .ignoreExceptions()
        .until(request, _ -> true);
  }

  private static void expect(String what, Object expected, Object found) {
    if (!found.equals(expected)) {
      throw new IllegalStateException(
          "expected %s for %s, got: %s".formatted(expected, what, found));
    }
  }

  private static void exit(Exception failure) {
    failure.printStackTrace();
    System.exit(1);
  }
}

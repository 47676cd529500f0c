package io.roster.testkit.drill.internal.stress;

import static io.roster.testkit.drill.internal.stress.StressCluster.NODES;

import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Lets a {@link Neighbour} do each burst in turn beside a {@link LeaseBystander}. The bystander
 * also sees how the processes of a burst start and end. After a burst that broke a guarantee, the
 * next gets a new cluster.
 *
 * @param voters how many nodes vote, from the first one on; zero without a quorum
 */
public record BurstDrill(List<Burst> bursts, int voters) {
  public BurstDrill {
    StressCluster.checkVoters(voters);
  }

  public BurstVerdict run(Path logs, Consumer<String> progress)
      throws IOException, InterruptedException {
    var rows = new ArrayList<BurstVerdict.Row>();
    var remaining = new ArrayDeque<>(bursts);
    while (!remaining.isEmpty()) {
      try (var cluster = new StressCluster(voters, logs)) {
        cluster.start(progress, Neighbour.SERVER, LeaseBystander.SERVER);
        do {
          progress.accept(remaining.getFirst() + ": " + remaining.getFirst().description);
          rows.add(run(cluster, remaining.removeFirst(), "bystander-" + rows.size()));
          rows.getLast().violations().forEach(it -> progress.accept("  " + it));
        } while (!remaining.isEmpty() && rows.getLast().violations().isEmpty());
      }
    }
    return new BurstVerdict(rows);
  }

  private static BurstVerdict.Row run(StressCluster cluster, Burst burst, String name)
      throws InterruptedException {
    Set<String> harm = new ConcurrentSkipListSet<>();
    try (var noisy = cluster.connect(1);
        var quiet = cluster.connect(1);
        var _ = onDisconnect(noisy, () -> harm.add("the neighbour lost its connection"));
        var _ = onDisconnect(quiet, () -> harm.add("the bystander lost its connection"));
        var bystander = new LeaseBystander(cluster, quiet, name)) {
      var neighbour = new Neighbour(cluster, noisy);
      var tally = new Tally(0, 0);
      long start = System.nanoTime();
      try {
        tally = burst.work.run(neighbour);
        neighbour.disperse();
        bystander.losses().forEach(it -> harm.add("the bystander lost its " + it));
      } catch (RuntimeException e) {
        harm.add("not finished: " + e.getMessage());
      }
      long millis = Duration.ofNanos(System.nanoTime() - start).toMillis();
      var calls = bystander.calls();
      int died = (int) NODES.stream().filter(cluster::hasDied).count();
      return new BurstVerdict.Row(burst, tally, millis, calls, died, List.copyOf(harm));
    }
  }

  /** A watch of names that never change is outdated only by the end of its connection. */
  private static NameWatch onDisconnect(RosterClient client, Runnable action) {
    return client.watch(
        "unused",
        new NameWatch.Listener() {
          @Override
          public void onSnapshot(List<NameEntry> names) {}

          @Override
          public void onRegistered(NameEntry entry) {}

          @Override
          public void onUnregistered(String name) {}

          @Override
          public void onOutdated() {
            action.run();
          }
        });
  }
}

package io.roster.bench.store;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import io.roster.bench.Program;
import io.roster.bench.load.Rig;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The same nodes on the jars of an earlier commit, which placed each worker by itself. */
final class EarlierRoster implements Peer {

  static final String ONE_CALLER = "one_caller";
  static final String OWN_IDS = "own_ids";
  static final String NEW_IDS = "new_ids";
  static final String IDLE_HEAP = "idle_heap";

  private static final String COMMIT = "f2de1a1e3cc25f398683db46969f32f4db6955dc";
  private static final String SHORT_COMMIT = COMMIT.substring(0, 8);
  private static final Duration BUILD_MAX = Duration.ofMinutes(20);

  /** The launcher sets it. */
  private final String checkout = System.getProperty("roster.checkout", "");

  private final Rig rig;

  EarlierRoster(Rig rig) {
    this.rig = rig;
  }

  @Override
  public String title() {
    return "Roster " + SHORT_COMMIT;
  }

  @Override
  public boolean isInstalled() {
    if (checkout.isEmpty()) {
      return false;
    }
    try (var program = new Program()) {
      var _ = program.run(BUILD_MAX, List.of("git", "-C", checkout, "cat-file", "-e", COMMIT));
      return true;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  @Override
  public String absence() {
    return "needs ./roster in a clone with the whole history";
  }

  @Override
  public Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception {
    var earlier = onEarlierJars();
    var figures = new HashMap<String, Double>();
    try (var running = new RunningCluster(earlier)) {
      if (keys.contains(ONE_CALLER)) {
        figures.put(ONE_CALLER, running.latency.get().stored());
      }
      if (keys.contains(OWN_IDS)) {
        figures.put(OWN_IDS, running.ownIdsRate());
      }
      if (keys.contains(NEW_IDS)) {
        figures.put(NEW_IDS, running.firstCalls.get().perSecond());
      }
    }
    if (keys.contains(IDLE_HEAP)) {
      figures.put(IDLE_HEAP, IdleHeap.bytesPerId(earlier));
    }
    return figures;
  }

  private Rig onEarlierJars() throws IOException, InterruptedException, URISyntaxException {
    var bench = StoreNode.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    String jars = Files.readString(build().resolve("launcher/target/classpath")).strip();
    var options = new ArrayList<>(rig.jvmOptions());
    options.add("-D" + StoreNode.EARLIER + "=true");
    options.addAll(List.of("-cp", Path.of(bench) + File.pathSeparator + jars));
    return new Rig(
        rig.plan(),
        rig.store(),
        options,
        rig.logs().resolve(SHORT_COMMIT),
        line -> rig.progress().accept(SHORT_COMMIT + " " + line));
  }

  private Path build() throws IOException, InterruptedException {
    rig.progress().accept("building " + SHORT_COMMIT + ", unless it is in target/released");
    try (var program = new Program()) {
      var command = List.of("bash", checkout + "/.ci/build-commit", COMMIT);
      return Path.of(program.run(BUILD_MAX, command).lines().toList().getLast());
    }
  }
}

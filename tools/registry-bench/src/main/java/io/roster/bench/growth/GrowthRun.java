package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthTable.SECTIONS;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.bench.ResultLines;
import io.roster.bench.growth.GrowthTable.Row;
import io.roster.bench.growth.GrowthTable.Section;
import io.roster.bench.growth.GrowthTable.Store;
import io.roster.bench.load.LoadNode;
import io.roster.testkit.cluster.JvmCluster;
import io.roster.testkit.cluster.JvmLaunch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has child JVMs measure rows. A row that fails or hangs costs only its own result. */
final class GrowthRun {
  private static final int HEAP_MB = 2_048;

  final List<GrowthResult> results = new ArrayList<>();
  final List<String> failures = new ArrayList<>();

  private final JvmCluster jvms;
  private final Settings settings;
  private final Consumer<String> progress;
  private @Nullable LoadNode child;

  enum Mode {
    PLAIN,
    VOTERS;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The options of {@link GrowthCommand}. */
  record Settings(int percent, long seed, int millis, int limitSeconds, List<String> jvmOptions) {}

  GrowthRun(JvmCluster jvms, Settings settings, Consumer<String> progress) {
    this.jvms = jvms;
    this.settings = settings;
    this.progress = progress;
  }

  void measure(Mode mode, Predicate<String> isWanted) throws IOException, InterruptedException {
    try {
      measureSections(mode, isWanted);
    } catch (IllegalStateException e) {
      failures.add(
          "%s: skipped the remaining rows, because no cluster started: %s"
              .formatted(mode, e.getMessage()));
    }
    endChild();
  }

  private void measureSections(Mode mode, Predicate<String> isWanted)
      throws IOException, InterruptedException {
    Store store = Store.NONE;
    for (Section section : SECTIONS) {
      if (section.store() != store) {
        store = section.store();
        endChild();
      }
      int size = Math.ceilDiv(section.size() * settings.percent(), 100);
      var smalls = new LinkedHashMap<Row, Spent>();
      for (Row row : section.rows()) {
        if (isWanted.test(row.title()) && (mode == Mode.VOTERS || !row.needsVoters())) {
          ask(mode, section, row, size, /* warmsUp= */ true)
              .ifPresent(small -> smalls.put(row, small));
        }
      }
      for (var small : smalls.entrySet()) {
        String title = small.getKey().title();
        ask(mode, section, small.getKey(), GrowthResult.FACTOR * size, /* warmsUp= */ false)
            .map(large -> new GrowthResult(title, mode, size, small.getValue(), large))
            .ifPresent(this::add);
      }
    }
  }

  private void add(GrowthResult result) {
    results.add(result);
    progress.accept(
        "[%d] %s, %s: %s ms, growth %s"
            .formatted(
                results.size(),
                result.work(),
                result.mode(),
                ResultLines.text(result.large().cpuMillis()),
                ResultLines.text(result.growth())));
  }

  private Optional<Spent> ask(Mode mode, Section section, Row row, int size, boolean warmsUp)
      throws IOException, InterruptedException {
    if (child == null) {
      child = startChild(mode, section.store());
      var _ = child.awaitReady();
    }
    try {
      double[] figures =
          child.askList(
              "measure %s %s %s %s"
                  .formatted(
                      SECTIONS.indexOf(section), section.rows().indexOf(row), size, warmsUp));
      return Optional.of(new Spent(figures[0], figures[1]));
    } catch (IllegalStateException e) {
      failures.add("%s, %s, size %s: %s".formatted(row.title(), mode, size, e.getMessage()));
      progress.accept(failures.getLast());
      if (!isClean(child)) {
        endChild();
      }
      return Optional.empty();
    }
  }

  private static boolean isClean(LoadNode child) throws InterruptedException {
    try {
      return child.ask("unfinished") == 0;
    } catch (IllegalStateException _) {
      return false; // it has exited
    }
  }

  private LoadNode startChild(Mode mode, Store store) throws IOException {
    String name = "%s-%s".formatted(mode, jvms.nodes().size() + 1);
    progress.accept("starting the cluster " + name);
    Path folder = Files.createDirectories(jvms.dataDirectory(name));
    var arguments =
        Stream.of(
            folder,
            mode == Mode.VOTERS,
            store,
            settings.seed(),
            settings.millis(),
            settings.limitSeconds());
    return LoadNode.start(
        jvms,
        JvmLaunch.of(name, GrowthJvm.class.getName(), arguments.map(String::valueOf).toList())
            // Without C2, which would take minutes to warm up and favour the size that runs later.
            .withSmallJvm(HEAP_MB)
            .withLowLatency()
            .withJvmOptions(
                List.of(
                    "-Xmn128m",
                    "-XX:-AlwaysPreTouch",
                    JvmLaunch.NODE_LOGGING,
                    "-Dorg.springframework.boot.logging.LoggingSystem=none"))
            .withJvmOptions(settings.jvmOptions()));
  }

  private void endChild() throws IOException, InterruptedException {
    if (child != null) {
      child.kill();
      MoreFiles.deleteRecursively(
          jvms.dataDirectory(child.name()), RecursiveDeleteOption.ALLOW_INSECURE);
      child = null;
    }
  }
}

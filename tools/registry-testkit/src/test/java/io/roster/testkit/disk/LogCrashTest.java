package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.VOTER;
import static io.roster.testkit.disk.SampleLogs.bytes;
import static io.roster.testkit.disk.SampleLogs.fileIn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.LogFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stops seeded histories at each file operation, and each recovery at each of its own. */
class LogCrashTest {
  private static final int SEEDS = Integer.getInteger("disk.seeds", 4);

  enum Crash {
    POWER_CUT,
    /** The cache survives, and the power fails later. */
    KILL
  }

  @ParameterizedTest
  @EnumSource
  void a_crash_keeps_what_was_synced_and_all_or_nothing_of_the_rest(Crash crash) {
    for (int seed = 0; seed < SEEDS; seed++) {
      int cut = 0;
      while (crashesAt(crash, seed, cut)) {
        cut++;
      }
      assertThat(cut).isGreaterThan(20);
    }
  }

  private static boolean crashesAt(Crash crash, int seed, int cut) {
    for (int recoveryCut = 0; ; recoveryCut++) {
      var history = new History("seed " + seed + ", cuts " + cut + " and " + recoveryCut, seed);
      var losses = new SplittableRandom(seed * 1_000_000L + cut * 100L + recoveryCut);
      SimFolder folder = history.folder;
      folder.failAfter(cut);
      if (history.completes(12)) {
        return false;
      }
      switch (crash) {
        case POWER_CUT -> folder.powerCut(losses);
        case KILL -> folder.kill();
      }
      folder.failAfter(recoveryCut);
      boolean recovered = history.completes(0);
      for (int steps : List.of(2, 0)) {
        folder.powerCut(losses);
        assertThat(history.completes(steps)).as(history.name).isTrue();
      }
      if (recovered) {
        return true;
      }
    }
  }

  private static final class History {
    final SimFolder folder = new SimFolder();
    final String name;
    private final SplittableRandom random;
    private List<ByteString> confirmed = List.of(VOTER);
    private List<ByteString> attempted = confirmed;

    History(String name, int seed) {
      this.name = name;
      this.random = new SplittableRandom(seed);
    }

    /** Recovers, checks the contents, and makes changes. Returns false if the disk fails. */
    boolean completes(int steps) {
      try {
        var log = fileIn(folder);
        var records = log.open(VOTER);
        assertThat(List.of(confirmed, attempted)).as(name).contains(records);
        attempted = records;
        confirmed = attempted;
        for (int i = 0; i < steps; i++) {
          if (random.nextInt(4) == 0) {
            replace(log);
          } else {
            commit(log);
          }
          confirmed = attempted;
        }
        return true;
      } catch (IOException e) {
        assertThat(e.getMessage()).as(name).endsWith("Input/output error");
        return false;
      }
    }

    private void commit(LogFile log) throws IOException {
      attempted = new ArrayList<>(confirmed);
      for (int left = random.nextInt(1, 5); left > 0; left--) {
        attempted.add(value());
        log.append(attempted.getLast());
      }
      log.sync();
      confirmed = attempted;
      if (random.nextBoolean()) {
        log.declareSynced();
      }
    }

    private void replace(LogFile log) throws IOException {
      log.append(value());
      attempted = List.of(value(), value(), value());
      log.replace(attempted);
    }

    /** Some values look like unwritten sectors, and some exceed the writer's buffer. */
    private ByteString value() {
      int length = random.nextInt(50) == 0 ? 33_000 : random.nextInt(1200);
      return random.nextInt(4) == 0
          ? ByteString.copyFrom(new byte[length])
          : bytes(random.nextLong(), length);
    }
  }
}

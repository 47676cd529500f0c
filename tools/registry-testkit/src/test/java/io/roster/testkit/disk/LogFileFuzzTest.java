package io.roster.testkit.disk;

import static io.roster.testkit.disk.SampleLogs.reopened;
import static io.roster.testkit.disk.SampleLogs.sample;
import static io.roster.testkit.disk.SampleLogs.seal;
import static io.roster.testkit.disk.SampleLogs.store;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.junit.internal.SimFolder;
import io.roster.node.log.internal.file.UnusableLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Corrects the checksums of its inputs, which would otherwise never reach the records. */
class LogFileFuzzTest {
  @Test
  void any_records_are_read_or_named_as_unusable() throws IOException {
    var folder = new SimFolder();
    sample(folder);
    byte[] file = SampleLogs.loadCommits(folder);
    var random = new SplittableRandom(Long.getLong("fuzz.seed", 1));
    int inputs = Math.max(2000, Integer.getInteger("fuzz.inputs", 0));
    int refused = 0;

    for (int i = 0; i < inputs; i++) {
      byte[] input = file.clone();
      for (int left = random.nextInt(1, 4); left > 0; left--) {
        int at = Math.floorMod(512 * random.nextInt(5) + random.nextInt(-10, 60), file.length);
        input[at] = (byte) random.nextInt(random.nextBoolean() ? 12 : 256);
      }
      try {
        var changed = store(seal(ByteBuffer.wrap(input)));
        var contents = reopened(changed);
        assertThat(reopened(changed)).isEqualTo(contents);
      } catch (UnusableLogException _) {
        refused++;
      }
    }

    assertThat(refused).isBetween(inputs / 10, inputs * 9 / 10);
  }
}

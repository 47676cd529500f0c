package io.roster.bench.names;

import io.roster.bench.load.BenchTls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The sizes and surroundings of one run.
 *
 * @param warmUp the longest warm-up of each cluster
 * @param jvmOptions for every JVM; {@code {node}} in them becomes its name
 */
record NamesPlan(
    int names,
    Duration warmUp,
    Duration round,
    List<String> jvmOptions,
    Path logs,
    Consumer<String> progress,
    Optional<BenchTls> tls) {

  NamesPlan with(BenchTls certificates) {
    return new NamesPlan(
        names, warmUp, round, jvmOptions, logs, progress, Optional.of(certificates));
  }

  /** The longest warm-up that is mainly for a JVM with clients. */
  Duration clientWarmUp() {
    return warmUp.dividedBy(3);
  }

  /** The size that growth is measured from, and the number of conflicts. */
  int tenth() {
    return names / 10;
  }
}

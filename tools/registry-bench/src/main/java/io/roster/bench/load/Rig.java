package io.roster.bench.load;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The setup that Roster and all peers share in one run.
 *
 * @param jvmOptions further options of each node's JVM
 */
public record Rig(
    Plan plan, BenchStore store, List<String> jvmOptions, Path logs, Consumer<String> progress) {}

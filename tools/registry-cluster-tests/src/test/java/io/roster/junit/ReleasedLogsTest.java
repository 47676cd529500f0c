package io.roster.junit;

import static io.roster.junit.ReleasedLogWriter.VOTERS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.junit.internal.SimFolder;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Opens the logs that the voters of each release have written. The text files beside them say what
 * that release found in them. Never change these files: users have such logs on their disks.
 *
 * @see ReleasedLogWriter
 */
@Timeout(180)
class ReleasedLogsTest {

  /** The releases before this one have no log. */
  private static final int FIRST_RELEASE = 6;

  static Stream<Path> releases() throws IOException {
    return Files.readAllLines(Path.of("../../.ci/released")).stream()
        .skip(FIRST_RELEASE - 1)
        .map(commit -> Path.of("src/test/resources/released-logs", commit.substring(0, 8)));
  }

  static Stream<Path> samples() throws IOException {
    return releases()
        .flatMap(it -> Stream.of("entries", "snapshot", "torn", "founded-again").map(it::resolve));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void the_samples_have_every_command_a_snapshot_a_torn_tail_and_a_second_founding(Path release)
      throws IOException {
    StoredLog founded = logOf(release.resolve("founded-again"));

    assertThat(Stream.concat(logOf(release.resolve("entries")).commands(), founded.commands()))
        .hasSameElementsAs(Files.readAllLines(release.resolve("commands.txt")));
    assertThat(logOf(release.resolve("snapshot")).snapshotItems())
        .hasAtLeastOneElementOfType(SnapshotItem.Fact.class)
        .hasAtLeastOneElementOfType(SnapshotItem.LeaseClock.class)
        .hasAtLeastOneElementOfType(SnapshotItem.PastRelease.class);
    assertThat(new String(bytesOf(release.resolve("torn"), "a"), UTF_8))
        .contains(ReleasedLogWriter.TORN);
    assertThat(logOf(release.resolve("torn")).replay())
        .noneMatch(it -> it.contains(ReleasedLogWriter.TORN));
    assertThat(founded.snapshot().lineage().ids()).hasSize(2);
  }

  /** Otherwise voters of that release and of this version would diverge. */
  @ParameterizedTest
  @MethodSource("samples")
  void each_entry_has_the_same_effect_and_the_state_is_the_same(Path sample) throws IOException {
    assertThat(logOf(sample).replay())
        .containsExactlyElementsOf(Files.readAllLines(sample.resolve("replayed.txt")));
  }

  @ParameterizedTest
  @MethodSource("samples")
  void voters_continue_the_log_with_each_lease_token_name_and_its_metadata(Path sample)
      throws IOException {
    List<String> served = Files.readAllLines(sample.resolve("served.txt"));
    var disks = new HashMap<NodeName, SimFolder>();
    for (String voter : VOTERS) {
      disks.put(new NodeName(voter), StoredLog.folderWith(bytesOf(sample, voter)));
    }

    try (var cluster = TestCluster.start(TestCluster.optionsOf(VOTERS.size(), true))) {
      cluster.incarnations = 1000; // above those in the log
      cluster.restartAll(() -> cluster.disks.putAll(disks));

      for (RosterNode node : cluster.nodes()) {
        assertThat(ServedLeases.on(node, secondWords(served, "lease "))).isEqualTo(served);
        assertThat(Handover.of(node.system()).logStatus().orElseThrow().voters())
            .allMatch(it -> it.role() == LogStatus.Role.VOTING && it.trouble().isEmpty());
      }
      assertNewGrantsFollow(cluster.node(), secondWords(served, "holds "));
      byte[] continued = StoredLog.bytesIn(requireNonNull(disks.get(new NodeName("a"))));
      assertThat(StoredLog.read("a", continued).snapshot().lineage())
          .isEqualTo(logOf(sample).snapshot().lineage());
    }
  }

  private static void assertNewGrantsFollow(RosterNode node, List<String> tokens) {
    var service = RegistryService.of(node.system());
    String rival = ((Opened) service.open(60_000).join()).lease();
    assertThat(service.submit(new Acquire(rival, "shop/door", true, Map.of(), 0, 0)).join())
        .isInstanceOf(Taken.class);
    var free = service.submit(new Acquire(rival, "shop/released", true, Map.of(), 0, 0)).join();
    assertThat(tokens).isNotEmpty().allMatch(it -> Long.parseLong(it) < ((Granted) free).token());
  }

  private static List<String> secondWords(List<String> lines, String start) {
    return lines.stream()
        .filter(it -> it.startsWith(start))
        .map(it -> it.split(" ", 3)[1])
        .toList();
  }

  private static StoredLog logOf(Path sample) throws IOException {
    return StoredLog.read("a", bytesOf(sample, "a"));
  }

  private static byte[] bytesOf(Path sample, String voter) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(sample.resolve(voter + ".gz")))) {
      return in.readAllBytes();
    }
  }
}

package io.roster.junit;

import static io.roster.junit.stored.Diary.DEADLINE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeName;
import io.roster.junit.stored.DirectoryRecorder;
import io.roster.junit.stored.Samples;
import io.roster.junit.stored.Samples.GetText;
import io.roster.net.membership.Member;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.node.RosterNode;
import io.roster.node.admin.KeyListing;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.storage.MemoryStatus;
import io.roster.node.log.internal.file.DiskFolder;
import io.roster.node.log.internal.file.SeenFile;
import io.roster.node.log.wire.LogCodec;
import io.roster.testkit.internal.FreePorts;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Starts nodes on the data directories that each release has written.
 *
 * @see DirectoryRecorder
 */
class ReleasedDirectoriesIT {

  /** As if the clock had been set back. Otherwise the clock alone gives a higher incarnation. */
  private final long incarnation = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();

  private final FreePorts ports = new FreePorts();

  @TempDir Path folder;

  static Stream<Release> releases() throws IOException {
    return Release.from(1);
  }

  static Stream<Release> releasesWithVoters() throws IOException {
    return Release.from(2);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void nodes_find_their_members_keys_incarnations_and_workers(Release release) throws Exception {
    unpack(release.file("directories.zip"));

    assertRestart(release, new Samples());
  }

  /** Release 1 has saved the ids whose type it lacked as if they were declared workers. */
  @Test
  void a_node_that_still_lacks_the_type_of_a_saved_id_does_not_declare_it() throws Exception {
    Release first = releases().findFirst().orElseThrow();
    unpack(first.file("directories.zip"));
    assertThat(folder.resolve("b/workers-b.bin"))
        .content(StandardCharsets.ISO_8859_1)
        .contains("sample/x");

    assertRestart(first, Samples.onlyDeclared());
  }

  @ParameterizedTest
  @MethodSource("releasesWithVoters")
  void with_voters_they_also_continue_the_log(Release release) throws Exception {
    unpack(release.file("directories-with-voters.zip"));
    var recorded = release.number() >= 6 ? List.of(logOfA().snapshot().lineage()) : List.of();
    if (release.number() >= 7) {
      var seen =
          new SeenFile(
              DiskFolder.ofNode(folder.resolve("b"), "b"),
              NodeOptions.loopback("b").withStore("memory").cluster());
      var remembered = LogCodec.SEEN.decodeLogged(seen.read().orElseThrow());
      assertThat(remembered.seats().voters()).containsExactly(new NodeName("a"));
      assertThat(remembered.lineage()).isEqualTo(logOfA().snapshot().lineage());
    }

    assertRestart(release, new Samples(), "a");

    assertThat(recorded).allMatch(logOfA().snapshot().lineage()::equals);
  }

  /** Neither node has a seed, or the key in its options. */
  private void assertRestart(Release release, RosterModule onB, String... voters) throws Exception {
    try (var a = start("a", new Samples(), voters);
        var b = start("b", onB, voters)) {
      for (RosterNode node : List.of(a, b)) {
        assertThat(node.awaitReady(DEADLINE)).isTrue();
        assertThat(node.id().incarnation()).isGreaterThan(incarnation);
        await()
            .atMost(DEADLINE)
            .until(() -> node.membership().members().stream().filter(Member::isUp).count() == 2);
        await().atMost(DEADLINE).until(() -> node.fleet().isDesired("head"));
        assertThat(node.fleet().workers()).map(it -> it.name().value()).containsExactly("head");
      }
      String key = GossipKey.text(GossipKey.parse(DirectoryRecorder.KEY).id());
      assertThat(keys(a).nodes()).hasSize(2).allMatch(it -> it.keys().equals(List.of(key)));
      if (release.number() >= 2) {
        var admin = ((NodeFleet) a.fleet()).admin();
        await()
            .atMost(DEADLINE)
            .untilAsserted(
                () -> assertThat(admin.memoryStatus().map(MemoryStatus::lostAtStop)).contains(2L));
        a.fleet().acceptLoss();
      }
      await()
          .atMost(DEADLINE)
          .ignoreExceptions()
          .until(
              () -> b.worker(Samples.DECLARED, "head").<String>call(GetText::new),
              "title of head"::equals);
    }
  }

  private RosterNode start(String name, RosterModule module, String... voters) throws Exception {
    var options =
        NodeOptions.loopback(name)
            .withStore("memory")
            .port(ports.of(name))
            .withPreset(Preset.LAN)
            .withQuorum(voters)
            .withDataDirectory(folder.resolve(name));
    return RosterNode.builder(options).module(module).start();
  }

  /** Replaces the recorded ports, which may belong to any program now, and the incarnations. */
  private void unpack(Path zip) throws IOException {
    try (var archive = FileSystems.newFileSystem(zip);
        var files = Files.walk(archive.getPath(""))) {
      for (Path file : files.skip(1).toList()) {
        Files.copy(file, folder.resolve(file.toString()));
      }
    }
    for (String node : List.of("a", "b")) {
      Path file = folder.resolve(node, "gossip-" + node + ".txt");
      assertThat(file).content().matches("incarnation \\d+\nmember 127.0.0.1 \\d+\n");
      int other = ports.of(node.equals("a") ? "b" : "a");
      Files.writeString(
          file, "incarnation %d\nmember 127.0.0.1 %d\n".formatted(incarnation, other));
    }
  }

  private StoredLog logOfA() throws IOException {
    return StoredLog.read("a", Files.readAllBytes(folder.resolve("a/log-a/log")));
  }

  private static KeyListing keys(RosterNode node) {
    return AdminClient.local(HostPort.of(node.adminAddress())).value("/keys", KeyListing.class);
  }
}

package io.roster.net.membership.internal.udp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.net.membership.internal.crypto.Keyring;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeMemoryTest {

  private static final NodeName NAME = new NodeName("a");

  @TempDir private Path directory;

  @Test
  void the_last_incarnation_is_saved() {
    var last = new NodeId(NAME, NodeId.INCARNATION_MAX - 1);

    new NodeMemory(directory, NAME).saveIncarnation(last);

    assertThat(new NodeMemory(directory, NAME).incarnation()).isEqualTo(last.incarnation());
  }

  @Test
  void an_unchanged_view_is_not_written_again() throws Exception {
    var memory = new NodeMemory(directory, NAME);
    var self = new NodeId(NAME, 1);
    var peer =
        new Member(
            new NodeId(new NodeName("b"), 1),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 7_002),
            MemberState.ALIVE,
            0,
            NodeMetadata.PLAIN);
    memory.save(self, List.of(peer));
    var file = directory.resolve("gossip-a.txt");
    Files.setLastModifiedTime(file, FileTime.fromMillis(1));

    memory.save(self, List.of(peer));

    assertThat(Files.getLastModifiedTime(file)).isEqualTo(FileTime.fromMillis(1));
    assertThat(memory.addresses()).containsExactly(peer.gossipAddress());
  }

  @Test
  void the_check_creates_the_directory_and_leaves_it_empty() {
    var made = directory.resolve("new").resolve("one");

    new NodeMemory(made, NAME).checked();

    assertThat(made).isEmptyDirectory();
  }

  @Test
  void an_unusable_directory_is_reported_with_its_path() throws Exception {
    var file = Files.createFile(directory.resolve("file"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new NodeMemory(file, NAME).checked())
        .withMessageStartingWith(
            "expected a data directory that can be written to, got: " + file.toAbsolutePath());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1", "9223372036854775807", "4611686018427387904", "soon", ""})
  void an_invalid_incarnation_is_ignored(String written) throws Exception {
    Files.write(directory.resolve("gossip-a.txt"), List.of("incarnation " + written));

    assertThat(new NodeMemory(directory, NAME).incarnation()).isZero();
  }

  /** Two of the starts may draw the same step, but not half of them. */
  @Test
  void starts_from_the_same_file_with_a_clock_that_is_behind_get_different_incarnations() {
    var memory = new NodeMemory(directory, NAME);
    var past = Clock.fixed(Instant.ofEpochMilli(5), ZoneOffset.UTC);
    var incarnations = new Incarnations("test", Keyring.of(GossipNodes.KEY), past);
    var saved = new NodeId(NAME, 1_000);
    var chosen = new HashSet<NodeId>();

    for (int start = 0; start < 10; start++) {
      memory.saveIncarnation(saved);
      chosen.add(incarnations.choose(NAME, Optional.of(memory), List.of(), Duration.ZERO).id());
    }

    assertThat(chosen).hasSizeGreaterThan(5).allMatch(it -> it.compareTo(saved) > 0);
  }
}

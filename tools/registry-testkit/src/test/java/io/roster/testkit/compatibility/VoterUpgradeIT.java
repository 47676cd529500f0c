package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.gson.JsonElement;
import com.google.protobuf.ByteString;
import io.roster.node.cli.Main;
import io.roster.node.log.internal.file.DiskFolder;
import io.roster.node.log.internal.file.LogFile;
import io.roster.testkit.compatibility.service.LockLoad;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replaces three voters one at a time, while {@link LockLoad} runs on the release's client. */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class VoterUpgradeIT {

  private static final List<String> VOTERS = List.of("a", "b", "c");

  private final Build release = Build.lastRelease();
  private final Map<String, Lab.Node> nodes = new HashMap<>();
  @AutoClose private final Lab lab;

  VoterUpgradeIT() throws IOException {
    lab = Lab.withServices("voter-upgrade");
    lab.setOption("roster.quorum.voters", VOTERS);
    lab.setOption("roster.cluster.client-owns", List.of("shop/"));
  }

  /**
   * The voter {@code a} returns with an empty disk, so it downloads a snapshot of the other
   * version. Its new seat also makes {@code b} and {@code c} store one, which their successors must
   * read.
   */
  @Test
  void no_lease_token_or_name_changes_in_an_upgrade_and_a_rollback() throws Exception {
    Jvm client = startAll();

    for (Build build : List.of(Build.current(), release)) {
      int stamp = stampOf("b");
      node("a").jvm().stop();
      MoreFiles.deleteRecursively(folderOf("a"), RecursiveDeleteOption.ALLOW_INSECURE);
      rejoin(build, "a", client);
      Lab.patiently("a snapshot of b").until(() -> stampOf("b") != stamp);

      for (String voter : List.of("b", "c")) {
        node(voter).jvm().stop();
        rejoin(build, voter, client);
      }
    }
  }

  @Test
  @Tag("slow")
  void a_finished_upgrade_refuses_an_old_voter_and_keeps_its_files() throws Exception {
    Jvm client = startAll();
    for (String voter : List.of("a", "b")) {
      node(voter).jvm().stop();
      rejoin(Build.current(), voter, client);
    }
    awaitRefusalToFinish("an older one on [c]");
    node("c").jvm().stop();
    awaitRefusalToFinish("no vote of [c]");
    rejoin(Build.current(), "c", client);

    var finish = List.of("finish-upgrade", "--admin=" + node("a").admin().address());
    assertThat(lab.run(Build.current(), Main.class, finish).awaitSuccess())
        .anyMatch(it -> it.contains("nodes of earlier versions are refused"));
    client.check("finished");

    node("c").jvm().stop();
    List<ByteString> records = recordsOf("c");
    start(release, "c");
    node("c").jvm().awaitFailure("start the newer Roster");
    assertThat(recordsOf("c")).hasSizeGreaterThan(1).isEqualTo(records);

    // Only a majority with c can now serve the client.
    rejoin(Build.current(), "c", client);
    node("a").jvm().stop();
    client.check("without-a");
  }

  /** The change waits for {@code c}, which is upgraded first and keeps its old option. */
  @Test
  @Tag("slow")
  void an_upgrade_in_the_middle_of_a_change_of_voters_keeps_the_list_and_the_locks()
      throws Exception {
    List<String> four = List.of("a", "b", "c", "d");
    Jvm client = startAll();
    lab.setOption("roster.quorum.voters", four);
    start(release, "d");
    restart(release, "a", four, client);
    restart(release, "b", four, client);

    restart(Build.current(), "c", VOTERS, client);
    restart(Build.current(), "a", four, client);
    node("a").admin().awaitJson("GET /members", "", it -> changeOf(it).contains("waits for [c]"));

    restart(Build.current(), "c", four, client);
    awaitVoters(four);
    node("a").admin().awaitJson("GET /members", "", it -> changeOf(it).isEmpty());
    // Only a majority with d can now serve the client.
    node("a").jvm().stop();
    client.check("without-a");
  }

  private void restart(Build build, String voter, List<String> wish, Jvm client) throws Exception {
    node(voter).jvm().stop();
    lab.setOption("roster.quorum.voters", wish);
    start(build, voter);
    node(voter).awaitReady();
    client.check(build.label() + "-" + voter + "-" + client.lines().size());
  }

  private static String changeOf(JsonElement members) {
    return members.getAsJsonObject().getAsJsonObject("log").get("change").getAsString();
  }

  private void awaitRefusalToFinish(String cause) {
    var reply =
        Lab.patiently("a refusal with " + cause)
            .until(
                () -> node("a").admin().send("POST /finish-upgrade", ""),
                it -> it.statusCode() == 200 || it.body().contains(cause));
    assertThat(reply.statusCode()).as(reply.body()).isNotEqualTo(200);
  }

  /** Returns the client. */
  private Jvm startAll() throws IOException {
    for (String voter : VOTERS) {
      start(release, voter);
    }
    awaitVoters(VOTERS);
    String addresses = lab.linkAddresses(VOTERS);
    Jvm client = lab.run(release, LockLoad.class, List.of(addresses));
    client.check("started");
    return client;
  }

  private void rejoin(Build build, String voter, Jvm client) throws IOException {
    start(build, voter);
    awaitVoters(VOTERS);
    client.check(build.label() + "-" + voter + "-" + client.lines().size());
  }

  private void start(Build build, String voter) throws IOException {
    nodes.put(voter, lab.node(build, voter, VOTERS.toArray(String[]::new)));
  }

  private void awaitVoters(List<String> names) throws IOException {
    for (Lab.Node node : nodes.values()) {
      node.awaitReady();
      node.admin().json("GET /health/ready", "");
      node.admin().awaitJson("GET /members", "", it -> doAllVote(names, it));
    }
  }

  private static boolean doAllVote(List<String> names, JsonElement members) {
    var voters = members.getAsJsonObject().getAsJsonObject("log").getAsJsonArray("voters");
    assertThat(voters).hasSameSizeAs(names);
    return voters.asList().stream()
        .map(JsonElement::getAsJsonObject)
        .allMatch(
            it ->
                it.get("role").getAsString().matches("leader|voting")
                    && it.get("trouble").getAsString().isEmpty());
  }

  /** A snapshot begins a new file, whose header has another stamp. */
  private int stampOf(String voter) throws IOException {
    try (var in = Files.newInputStream(folderOf(voter).resolve("log"))) {
      return ByteBuffer.wrap(in.readNBytes(16)).getInt(12);
    }
  }

  private List<ByteString> recordsOf(String voter) throws IOException {
    var folder = new DiskFolder(folderOf(voter));
    try (var log = new LogFile(folder, "roster", voter, LogFile.BYTES_MAX)) {
      return log.open(ByteString.EMPTY);
    }
  }

  private Path folderOf(String voter) {
    return lab.dataDirectory(voter).resolve("log-" + voter);
  }

  private Lab.Node node(String name) {
    return Objects.requireNonNull(nodes.get(name));
  }
}

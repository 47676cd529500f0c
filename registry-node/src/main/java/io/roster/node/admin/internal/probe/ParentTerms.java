package io.roster.node.admin.internal.probe;

import com.google.common.base.Joiner;
import com.google.common.util.concurrent.Uninterruptibles;
import com.google.gson.JsonParser;
import io.roster.node.admin.Json;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.StoreUrl;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What {@code --node-command} expects of the node in a user's application. The node checks that
 * before it opens a port or a database, because its own options could connect it to a real cluster.
 *
 * @param pid of the command that has started the application
 * @param log the file in which that command looks for the cause of an exit
 * @param options by their environment variables
 */
public record ParentTerms(long pid, String log, Map<String, String> options) {
  public static final String REMEDY =
      "In a main(), take them from OptionsReader.layered(Path.of(\"\"), System.getenv(), Map.of()).node(), and do not replace them."
          + " With Spring Boot, remove the --roster.* arguments, -Droster.* properties or NodeOptions bean that override them";

  static final String VARIABLE = "IO_ROSTER_INTERNAL_PARENT";
  private static final Duration POLL = Duration.ofMillis(200);

  public static ParentTerms of(NodeOptions expected, Path log) {
    return new ParentTerms(
        ProcessHandle.current().pid(), log.toUri().toString(), essentials(expected));
  }

  public Map<String, String> variables() {
    return Map.of(VARIABLE, Json.line(this));
  }

  /** Such a parent runs a cluster for tests, whose store is memory unless another is chosen. */
  public static NodeOptions withDefaultStore(NodeOptions options) {
    return options.hasStore() || System.getenv(VARIABLE) == null
        ? options
        : options.withStore(StoreUrl.MEMORY);
  }

  /**
   * Does nothing without such a parent. Otherwise it halts the JVM if the options differ, or once
   * the parent has ended.
   */
  public static void enforce(NodeOptions actual) throws IOException {
    String json = System.getenv(VARIABLE);
    if (json == null) {
      return;
    }
    var terms = Json.read(JsonParser.parseString(json), ParentTerms.class);
    Optional<String> refusal = terms.refusal(actual);
    if (refusal.isPresent()) {
      // The application could hide an exception, and run on.
      Files.writeString(
          Path.of(URI.create(terms.log)),
          "\nroster: " + refusal.get() + "\n",
          StandardOpenOption.APPEND);
      Runtime.getRuntime().halt(1);
    }
    // A wrapper such as timeout takes this JVM out of the process group that ends with the parent.
    ProcessHandle.of(terms.pid)
        .ifPresent(
            parent -> Thread.ofPlatform().daemon().name("parent").start(() -> haltAfter(parent)));
  }

  private static void haltAfter(ProcessHandle parent) {
    while (parent.isAlive()) {
      Uninterruptibles.sleepUninterruptibly(POLL);
    }
    Runtime.getRuntime().halt(1);
  }

  Optional<String> refusal(NodeOptions actual) {
    var ignored = new ArrayList<String>();
    Map<String, String> present = essentials(actual);
    options.forEach(
        (variable, expected) -> {
          if (!expected.equals(present.get(variable))) {
            ignored.add(
                "%s=%s (it has \"%s\")"
                    .formatted(variable, expected, present.getOrDefault(variable, "")));
          }
        });
    return ignored.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the application ignores its options in the environment: "
                + String.join(", ", ignored)
                + ". "
                + REMEDY);
  }

  /** With other values, the nodes would miss each other, bypass the faults or reach real data. */
  private static Map<String, String> essentials(NodeOptions node) {
    var values = new LinkedHashMap<String, String>();
    values.put("ROSTER_NAME", node.name().value());
    values.put("ROSTER_CLUSTER_SEEDS", Joiner.on(',').join(node.seeds()));
    values.put("ROSTER_DISCOVERY_SRV", String.join(",", node.srvNames()));
    values.put("ROSTER_QUORUM_VOTERS", Joiner.on(',').join(node.quorumVoters()));
    values.put("ROSTER_LISTEN_ADVERTISE", node.advertise().getHostAddress());
    values.put("ROSTER_LISTEN_GOSSIP_PORT", "" + node.gossipPort());
    values.put("ROSTER_LISTEN_LINK_PORT", "" + node.linkPort());
    values.put("ROSTER_LISTEN_ARBITER_PORT", "" + node.arbiterPort());
    values.put("ROSTER_ADMIN_PORT", "" + node.admin().getPort());
    values.put("ROSTER_DATA_DIR", node.dataDirectory().map(Path::toString).orElse(""));
    String store = node.storeUrl().map(url -> StoreUrl.parse(url).location()).orElse("");
    values.put("ROSTER_STORE", node.storeDataSource().isPresent() ? "a DataSource" : store);
    return values;
  }
}

package io.roster.node.admin.internal.probe;

import com.google.common.base.Joiner;
import com.google.common.base.Strings;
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
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;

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
  public static final String VOTERS = "ROSTER_QUORUM_VOTERS";
  private static final String STORE = "ROSTER_STORE";

  /** A database on this machine. The driver also takes a host from these two parameters. */
  private static final Pattern LOCAL =
      Pattern.compile(
          "jdbc:sqlite:.*|jdbc:postgresql:(//(localhost|127(\\.\\d+){3}|\\[::1])(:\\d+)?/)?[^/?]*"
              + "(\\?(?!.*(?i:host|service)=).*)?");

  private static final Duration POLL = Duration.ofMillis(200);

  public static ParentTerms of(NodeOptions expected, Path log) {
    return new ParentTerms(
        ProcessHandle.current().pid(), log.toUri().toString(), essentials(expected));
  }

  public Map<String, String> variables() {
    return Map.of(VARIABLE, Json.line(this));
  }

  private static Optional<ParentTerms> inherited() {
    return Optional.ofNullable(System.getenv(VARIABLE))
        .map(it -> Json.read(JsonParser.parseString(it), ParentTerms.class));
  }

  /** Fits an application's mode and store to its parent's cluster, if it has such a parent. */
  public static NodeOptions adapt(NodeOptions own) {
    return inherited().map(it -> it.fit(own)).orElse(own);
  }

  /**
   * The application's choices win over the parent's defaults, which are voters and memory. Its
   * voters become the local nodes, and a database on another machine stays untouched.
   */
  NodeOptions fit(NodeOptions own) {
    NodeOptions fitted = own;
    String voters = options.getOrDefault(VOTERS, "");
    if (!voters.isEmpty() && !(own.hasMode() && own.quorumVoters().isEmpty())) {
      fitted = fitted.withQuorum(voters.split(",", -1));
    }
    Optional<String> url = own.storeDataSource().map(ParentTerms::urlOf).or(own::storeUrl);
    String store = url.map(ParentTerms::locationOf).orElse(StoreUrl.MEMORY);
    boolean isOpen = options.getOrDefault(STORE, "").isEmpty();
    boolean isSpared = isOpen && url.filter(it -> !LOCAL.matcher(it).matches()).isPresent();
    if (isSpared || (isOpen && !own.hasStore())) {
      fitted = fitted.withStore(StoreUrl.MEMORY);
    }
    if (isSpared || StoreUrl.MEMORY.equals(options.get(STORE))) {
      fitted = fitted.withStoreShards(0);
    }
    boolean hasVoters = !fitted.quorumVoters().isEmpty();
    new NodeChoices(hasVoters, isSpared ? StoreUrl.MEMORY : store, isSpared ? store : "")
        .writeBeside(Path.of(URI.create(log)));
    return fitted;
  }

  /** The options with which a node opens its database. They differ only under such a parent. */
  public static NodeOptions forDatabase(NodeOptions node) {
    return inherited().map(it -> it.separate(node)).orElse(node);
  }

  /**
   * The application's database may hold a real cluster, so a local one has another name there. Its
   * first port separates it from other local clusters, and finds its rows again in the next run.
   */
  NodeOptions separate(NodeOptions node) {
    return options.getOrDefault(STORE, "").isEmpty()
        ? node.withCluster("local-" + node.seeds().getFirst().port())
        : node;
  }

  /** Empty if the database does not reply. */
  private static String urlOf(DataSource source) {
    try (var connection = source.getConnection()) {
      return Strings.nullToEmpty(connection.getMetaData().getURL());
    } catch (SQLException _) {
      return "";
    }
  }

  private static String locationOf(String url) {
    try {
      return StoreUrl.parse(url).location();
    } catch (IllegalArgumentException _) {
      return "the DataSource";
    }
  }

  /**
   * Does nothing without such a parent. Otherwise it halts the JVM if the options differ, or once
   * the parent has ended.
   */
  public static void enforce(NodeOptions actual) throws IOException {
    ParentTerms terms = inherited().orElse(null);
    if (terms == null) {
      return;
    }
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
          boolean mayChoose =
              variable.equals(STORE)
                  ? expected.isEmpty()
                  : variable.equals(VOTERS) && actual.quorumVoters().isEmpty();
          if (!mayChoose && !expected.equals(present.get(variable))) {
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
    values.put(VOTERS, Joiner.on(',').join(node.quorumVoters()));
    values.put("ROSTER_LISTEN_ADVERTISE", node.advertise().getHostAddress());
    values.put("ROSTER_LISTEN_GOSSIP_PORT", "" + node.gossipPort());
    values.put("ROSTER_LISTEN_LINK_PORT", "" + node.linkPort());
    values.put("ROSTER_LISTEN_ARBITER_PORT", "" + node.arbiterPort());
    values.put("ROSTER_ADMIN_PORT", "" + node.admin().getPort());
    values.put("ROSTER_DATA_DIR", node.dataDirectory().map(Path::toString).orElse(""));
    String store =
        node.storeUrl()
            .map(url -> StoreUrl.parse(url).location())
            .orElse(node.hasStore() ? StoreUrl.MEMORY : "");
    values.put(STORE, node.storeDataSource().isPresent() ? "a DataSource" : store);
    return values;
  }
}

package io.roster.node.cli.internal.operate;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.gson.JsonElement;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.node.admin.Json;
import io.roster.node.admin.KeyListing;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster keys}: lists and rotates the keys that encrypt gossip. */
@Command(
    name = "keys",
    description = {
      "Shows or rotates the gossip keys of all nodes.",
      "To rotate: install, use, then remove the old key. Only key ids are shown.",
      "Exits with 1 unless all nodes that are up agree."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class KeysCommand implements RosterCommand {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String EVEN_IF_AWAY =
      "Continue even if nodes are down. They may be unable to rejoin.";
  private static final String EVEN_IF_NOT_KEPT =
      "Continue even if nodes would restart with the old keys. They cannot rejoin then.";

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Override
  public Integer call() {
    return list(admin, options);
  }

  @Command(description = "Shows the keys of every node.")
  int list(@Mixin AdminConsole admin, @Mixin ListOptions options) {
    return show(admin, admin.client().get("/keys"), "", options);
  }

  @Command(
      description = "Adds a decryption key on all nodes. Generates it unless --key-file is set.")
  int install(
      @Mixin AdminConsole admin,
      @Option(
              names = "--key-file",
              paramLabel = "FILE",
              description = "File with 32 bytes in Base64. Needs a local node or HTTPS.")
          @Nullable Path file) {
    String key = file == null ? "" : AdminConsole.option("--key-file", () -> read(admin, file));
    return change(admin, "/keys", key, "installed");
  }

  @Command(description = "Makes all nodes encrypt with an installed key.")
  int use(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "ID", description = "The key's id.") String id,
      @Option(names = "--even-if-away", description = EVEN_IF_AWAY) boolean evenIfAway,
      @Option(names = "--even-if-not-kept", description = EVEN_IF_NOT_KEPT) boolean evenIfNotKept) {
    return change(admin, path(id, "use", evenIfAway, evenIfNotKept), "", "in use:");
  }

  @Command(description = "Removes a key that no node encrypts with.")
  int remove(
      @Mixin AdminConsole admin,
      @Parameters(paramLabel = "ID", description = "The key's id.") String id,
      @Option(names = "--even-if-away", description = EVEN_IF_AWAY) boolean evenIfAway,
      @Option(names = "--even-if-not-kept", description = EVEN_IF_NOT_KEPT) boolean evenIfNotKept) {
    return change(admin, path(id, "remove", evenIfAway, evenIfNotKept), "", "removed");
  }

  private static int change(AdminConsole admin, String path, String body, String done) {
    return show(
        admin, admin.client().request("POST", path, body, TIMEOUT), done, new ListOptions());
  }

  private static String path(String id, String what, boolean evenIfAway, boolean evenIfNotKept) {
    return "/keys/%s/%s?even-if-away=%s&even-if-not-kept=%s"
        .formatted(GossipKey.text(GossipKey.parseId(id)), what, evenIfAway, evenIfNotKept);
  }

  /** Refuses to send a key to another machine without encryption. */
  private static String read(AdminConsole admin, Path file) {
    var node = admin.client().address();
    checkArgument(node.isPrivate(), "expected a node on this machine or https://, got: %s", node);
    var key = UserValues.unquoted(Secrets.lines(file).stream().findFirst().orElse(""));
    checkArgument(!key.isEmpty(), "expected a key in the first line, got: nothing");
    return GossipKey.parse(key).encoded();
  }

  private static int show(
      AdminConsole admin, JsonElement response, String done, ListOptions options) {
    var keys = Json.read(response, KeyListing.class);
    var listed = options.selectIn(response, "nodes", admin.client(), "/keys");
    if (admin.isJson()) {
      response.getAsJsonObject().add("nodes", listed.rows());
      admin.print(response.toString());
    } else {
      if (!done.isEmpty()) {
        admin.print(done + " " + keys.key());
      }
      print(admin, keys, listed.as(KeyListing.NodeKeys.class));
    }
    listed.hint("nodes").ifPresent(admin::hint);
    return keys.agreed() ? OK : FAILED;
  }

  private static void print(AdminConsole admin, KeyListing keys, List<KeyListing.NodeKeys> listed) {
    var all = keys.ids();
    var header = new ArrayList<>(List.of("node"));
    header.addAll(all);
    header.addAll(List.of("kept", "problem"));
    var table = new Table(header.toArray(String[]::new));
    for (var node : listed) {
      var cells = new ArrayList<Object>(List.of(node.node()));
      all.forEach(key -> cells.add(usage(node.keys(), key)));
      cells.add(node.kept() ? "yes" : "no");
      cells.add(node.problem());
      table.row(cells.toArray());
    }
    table.print(admin.out());
    admin.print(
        keys.agreed() ? "all " + keys.nodes().size() + " nodes agree" : "the nodes do not agree");
    KeyAdvice.of(keys).forEach(admin::print);
    if (keys.nodes().stream().anyMatch(node -> node.answered() && !node.kept())) {
      admin.print(
          "nodes with kept = no would restart with other keys: see --data-dir and --gossip-key-file");
    }
    if (!keys.away().isEmpty()) {
      admin.print("down, and may return with other keys: " + String.join(", ", keys.away()));
    }
  }

  private static String usage(List<String> keys, String key) {
    int at = keys.indexOf(key);
    return at < 0 ? "-" : at == 0 ? "encrypts" : "decrypts";
  }
}

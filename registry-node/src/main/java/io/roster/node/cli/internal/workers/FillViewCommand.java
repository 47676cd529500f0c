package io.roster.node.cli.internal.workers;

import static io.roster.node.cli.internal.console.AdminClient.segment;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.RateLimiter;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import java.net.URLEncoder;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster workers fill-view}: writes the missing rows of a worker type's SQL view. */
@Command(
    name = "fill-view",
    description = {
      "Derives the SQL view roster_states for all stored ids of a type, while the cluster works.",
      "Exits with 1 if that fails for an id. Repeating it is harmless."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
final class FillViewCommand implements RosterCommand {

  private static final int ATTEMPTS_MAX = 3;
  private static final int LISTED_MAX = 20;

  @Mixin private AdminConsole admin;

  @Parameters(paramLabel = "TYPE", description = "The alias of a type with ids.")
  private String type;

  @Option(names = "--after", paramLabel = "ID", description = "Continue after this id.")
  private String after = "";

  @Option(
      names = "--batch",
      paramLabel = "N",
      description = "How many states to load at once, from 1 to 64. Default: 64.")
  private int batch = 64;

  private long filled;
  private long skipped;
  private long failed;

  @Override
  public Integer call() {
    if (type.isEmpty()) {
      throw CommandFailure.usage("expected the alias of a type, got: nothing");
    }
    AdminClient client = admin.client();
    var progress = RateLimiter.create(1);
    JsonObject page;
    do {
      page = fillPage(client);
      filled += page.get("filled").getAsLong();
      skipped += page.get("skipped").getAsLong();
      page.getAsJsonArray("failed")
          .forEach(id -> fail(id, "its view cannot be derived; its node logs the first reason"));
      page.getAsJsonArray("unconfirmed").forEach(id -> fail(id, "it does not answer"));
      after = page.get("last").getAsString();
      if (progress.tryAcquire()) {
        admin.note(
            "%d of %s ids, up to %s"
                .formatted(filled + skipped + failed, page.get("total"), page.get("last")));
      }
    } while (!page.get("done").getAsBoolean());
    return report();
  }

  private JsonObject fillPage(AdminClient client) {
    String path =
        "/worker-types/%s/fill-view?limit=%d&after=%s"
            .formatted(segment(type), batch, URLEncoder.encode(after, UTF_8));
    for (int attempt = 1; ; attempt++) {
      JsonObject page = client.request("POST", path, "", Duration.ofMinutes(1)).getAsJsonObject();
      if (attempt == ATTEMPTS_MAX || page.getAsJsonArray("unconfirmed").isEmpty()) {
        return page;
      }
    }
  }

  private void fail(JsonElement id, String reason) {
    if (++failed <= LISTED_MAX) {
      admin.note("id " + id + ": " + reason);
    }
  }

  private int report() {
    var result = new JsonObject();
    result.addProperty("filled", filled);
    result.addProperty("skipped", skipped);
    result.addProperty("failed", failed);
    var _ =
        admin.print(
            result,
            _ -> "filled: %d, without a view: %d, failed: %d".formatted(filled, skipped, failed));
    if (filled == 0 && failed == 0 && skipped > 0) {
      admin.note("the type has no view on its nodes, so roster_states has no rows of it");
    }
    return failed > 0 ? FAILED : OK;
  }
}

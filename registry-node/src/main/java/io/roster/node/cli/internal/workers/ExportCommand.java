package io.roster.node.cli.internal.workers;

import static java.nio.file.StandardOpenOption.WRITE;

import com.google.gson.JsonElement;
import io.roster.net.internal.PrivateFiles;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.fleet.internal.export.wire.ExportReader;
import io.roster.node.fleet.internal.export.wire.ExportWriter;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster export}: writes the stored workers to a file. */
@Command(
    name = "export",
    description = {
      "Writes all workers of the cluster, with their states, to a file that only you can read.",
      "The file appears only when it is complete. 'roster import' reads it."
    },
    footer = {"", "Example:", "  roster export --freeze shop.roster"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class ExportCommand implements RosterCommand {

  /** Longer than the node's waits for other nodes and for the store. */
  public static final Duration TIMEOUT = Duration.ofSeconds(90);

  public static final String FREEZE = "/stored-workers/freeze";

  @Mixin private AdminConsole admin;

  @Parameters(paramLabel = "FILE", description = "The file to write.")
  private Path file;

  @Option(
      names = "--freeze",
      description =
          "Refuse all changes of state, so that no acknowledged write is missing from the file."
              + " The cluster stays frozen until 'roster unfreeze'.")
  private boolean freezes;

  @Option(names = "--force", description = "Replace FILE if it exists.")
  private boolean replaces;

  @Override
  public Integer call() {
    AdminClient client = admin.client();
    Path partial = createPartial();
    boolean mustUnfreeze = false;
    try {
      if (freezes) {
        mustUnfreeze = !client.get(FREEZE).getAsJsonObject().get("frozen").getAsBoolean();
        admin.note("freezing the cluster; 'roster unfreeze' ends that");
        warnOfUnreached(client.request("POST", FREEZE, "", TIMEOUT));
      }
      ExportTally tally = download(client, partial);
      admin.print(tally.json(file), _ -> "wrote " + tally.text(file));
      if (freezes) {
        admin.hint("The cluster is still frozen. Stop it, or run 'roster unfreeze'.");
      }
      return OK;
    } catch (CommandFailure e) {
      throw CommandFailure.failed(e.getMessage() + (mustUnfreeze ? unfreeze(client) : ""));
    } finally {
      var _ = partial.toFile().delete();
    }
  }

  /** A temporary file is created for its owner only. */
  private Path createPartial() {
    if (file.toString().equals("-") || (Files.exists(file) && !Files.isRegularFile(file))) {
      throw CommandFailure.usage("expected the name of a regular file, got: " + file);
    }
    if (Files.exists(file) && !replaces) {
      throw CommandFailure.usage(file + " exists; --force replaces it");
    }
    try {
      Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
      Path partial = Files.createTempFile(folder, ".roster-export-", ".partial");
      partial.toFile().deleteOnExit();
      return partial;
    } catch (IOException e) {
      throw CommandFailure.usage("cannot write " + file + ": " + ExportTally.reason(e));
    }
  }

  private ExportTally download(AdminClient client, Path partial) {
    try (InputStream body = client.download("/stored-workers?frozen=" + freezes, TIMEOUT);
        var channel = FileChannel.open(partial, WRITE)) {
      var tally = new ExportTally(new ExportReader(body), admin::note, "exporting");
      var out = new ExportWriter(Channels.newOutputStream(channel), tally.info());
      for (var worker = tally.next(); worker.isPresent(); worker = tally.next()) {
        out.write(worker.get());
      }
      out.end();
      PrivateFiles.rename(partial, file);
      return tally;
    } catch (IOException e) {
      throw CommandFailure.failed(file + " was not written: " + ExportTally.reason(e));
    }
  }

  private static String unfreeze(AdminClient client) {
    try {
      var _ = client.request("DELETE", FREEZE, "", TIMEOUT);
      return "; the cluster is not frozen";
    } catch (CommandFailure _) {
      return "; the cluster may still be frozen: run 'roster unfreeze'";
    }
  }

  private void warnOfUnreached(JsonElement response) {
    for (JsonElement node : response.getAsJsonObject().getAsJsonArray("unreached")) {
      admin.note(
          "warning: node %s has failed. If it is only cut off, it still takes writes."
              .formatted(node.getAsString()));
    }
  }
}

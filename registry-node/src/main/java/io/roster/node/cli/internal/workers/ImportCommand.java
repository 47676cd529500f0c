package io.roster.node.cli.internal.workers;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.roster.node.admin.Json;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.fleet.internal.export.Importer;
import io.roster.node.fleet.internal.export.wire.ExportInfo;
import io.roster.node.fleet.internal.export.wire.ExportReader;
import io.roster.node.fleet.internal.export.wire.ExportWriter;
import io.roster.node.fleet.internal.host.limit.ImportHolds;
import io.roster.node.fleet.internal.host.limit.NameFilter;
import io.roster.node.fleet.internal.store.Imported;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code roster import}: loads the workers of an export into a cluster. */
@Command(
    name = "import",
    description = {
      "Creates the workers of a file from 'roster export' in the cluster.",
      "None of them starts until the import is complete.",
      "It checks the whole file first, and can be repeated. A worker that exists with another state"
          + " is left as it is. Exits with 1 unless all workers have the states in the file."
    },
    footer = {"", "Example:", "  roster import shop.roster"})
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class ImportCommand implements RosterCommand {

  private static final int EXAMPLES_MAX = 10;
  private static final String HOLDS = "/stored-workers/holds";

  @Mixin private AdminConsole admin;

  @Parameters(paramLabel = "FILE", description = "The file to read.")
  private Path file;

  @Option(
      names = "--replace",
      description = "Stop each worker that has another state, and give it the one in the file.")
  private boolean replaces;

  @Option(names = "--check", description = "Only check the file. Needs no cluster.")
  private boolean onlyChecks;

  private long created;
  private long same;
  private long replaced;
  private long different;
  private final List<String> examples = new ArrayList<>();
  private final Set<String> unknownTypes = new TreeSet<>();

  @Override
  public Integer call() {
    if (!Files.isRegularFile(file)) {
      // It is read several times, so a pipe will not do.
      throw CommandFailure.usage(
          Files.exists(file)
              ? "expected a regular file, got: " + file
              : "expected a file that exists, got: " + file);
    }
    AdminClient client = admin.client();
    // A wrong address or token fails at once.
    JsonArray holds =
        onlyChecks
            ? new JsonArray()
            : client.get(ExportCommand.FREEZE).getAsJsonObject().getAsJsonArray("holds");
    ExportTally checked;
    try (var channel = FileChannel.open(file)) {
      checked = read(channel, "checking").readAll();
      if (onlyChecks) {
        return admin.print(checked.json(file), _ -> checked.text(file));
      }
      sendAll(client, channel, checked.workers(), holds);
    } catch (IOException e) {
      throw CommandFailure.failed(file + ": " + ExportTally.reason(e) + "; nothing was imported");
    }
    return report(checked);
  }

  private ExportTally read(FileChannel channel, String activity) throws IOException {
    var reader = new ExportReader(Channels.newInputStream(channel.position(0)));
    return new ExportTally(reader, admin::note, activity);
  }

  /** Keeps the file's workers from starting, and returns the name of that hold. */
  private String hold(AdminClient client, ExportTally source, long workers) throws IOException {
    var names = NameFilter.withRoomFor(workers);
    for (var worker = source.next(); worker.isPresent(); worker = source.next()) {
      names.add(worker.get().name());
    }
    var hold =
        client
            .upload(HOLDS + "?replace=" + replaces, names.bytes()::writeTo, ExportCommand.TIMEOUT)
            .getAsJsonObject();
    return hold.get("name").getAsString();
  }

  /** {@code holds} are those of earlier imports. */
  private void sendAll(AdminClient client, FileChannel channel, long workers, JsonArray holds) {
    try {
      String hold = hold(client, read(channel, "preparing"), workers);
      sendParts(client, channel);
      if (!replaces || different == 0) {
        var _ = client.request("DELETE", HOLDS + "/" + hold, "", ExportCommand.TIMEOUT);
      }
      holds.asList().stream()
          .map(JsonElement::getAsString)
          .filter(other -> !other.equals(hold))
          .forEach(
              other -> admin.note("warning: besides this one, " + ImportHolds.describe(other)));
    } catch (IOException | CommandFailure e) {
      throw CommandFailure.failed(
          String.format(
              Locale.ROOT,
              "the import stopped after %,d of %,d workers, and can be repeated; they wait until then: %s",
              created + same + replaced + different,
              workers,
              e instanceof IOException problem ? ExportTally.reason(problem) : e.getMessage()));
    }
  }

  private void sendParts(AdminClient client, FileChannel channel) throws IOException {
    ExportTally source = read(channel, "importing");
    var part = new ArrayList<Imported>();
    long bytes = 0;
    for (var worker = source.next(); worker.isPresent(); worker = source.next()) {
      part.add(worker.get());
      bytes += worker.get().bytes();
      if (Importer.isFull(part.size(), bytes)) {
        send(client, source.info(), part);
        part.clear();
        bytes = 0;
      }
    }
    send(client, source.info(), part);
  }

  private void send(AdminClient client, ExportInfo info, List<Imported> part) {
    AdminClient.Upload body =
        to -> {
          var out = new ExportWriter(to, info);
          for (Imported worker : part) {
            out.write(worker);
          }
          out.end();
        };
    var response =
        client.upload("/stored-workers?replace=" + replaces, body, ExportCommand.TIMEOUT);
    var report = Json.read(response, Importer.Report.class);
    created += report.created();
    same += report.same();
    replaced += report.replaced();
    different += report.different().size();
    report.different().stream().limit(EXAMPLES_MAX - examples.size()).forEach(examples::add);
    unknownTypes.addAll(report.unknownTypes());
    if (report.refused() > 0) {
      throw CommandFailure.failed("the store is full; add nodes or memory");
    }
  }

  private int report(ExportTally checked) {
    JsonObject json = checked.json(file);
    json.addProperty("created", created);
    json.addProperty("same", same);
    json.addProperty("replaced", replaced);
    json.addProperty("different", different);
    json.add("differentExamples", AdminGson.COMPACT.toJsonTree(examples));
    json.add("unknownTypes", AdminGson.COMPACT.toJsonTree(unknownTypes));
    String counts =
        String.format(
            Locale.ROOT,
            "created: %,d, already the same: %,d, replaced: %,d, different: %,d",
            created,
            same,
            replaced,
            different);
    admin.print(json, _ -> checked.text(file) + System.lineSeparator() + counts);
    if (!unknownTypes.isEmpty()) {
      admin.note("warning: no node can run these types yet: " + unknownTypes);
    }
    if (different > 0) {
      throw CommandFailure.failed(
          String.format(
              Locale.ROOT,
              "%,d workers exist with another state and were not imported: %s%s; %s",
              different,
              String.join(", ", examples),
              different > examples.size() ? ", ..." : "",
              replaces
                  ? "they did not stop; the workers of the file wait until you repeat the import"
                  : "--replace replaces them"));
    }
    return OK;
  }
}

package io.roster.node.cli.internal.operate;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.common.collect.ObjectArrays;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.node.admin.Json;
import io.roster.node.admin.NodeView;
import io.roster.node.admin.picture.Verdict;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.Table;
import io.roster.node.cli.internal.console.AdminClient;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.ListOptions;
import io.roster.node.cli.internal.console.Watch;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.quorum.internal.MajorityHealth;
import java.io.Console;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code roster members}: shows the cluster as one node sees it. */
@Command(
    name = "members",
    description = {
      "Shows the members according to one node's gossip, links and Hazelcast, and the verdict on the cluster.",
      "Without voters, also shows the majority list.",
      "With a quorum, also shows the voters' leader, and how many entries each voter lags behind.",
      "Exits with 1 if a Hazelcast member is not a Roster node, or has been unknown to gossip for ten seconds."
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class MembersCommand implements RosterCommand {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  @Mixin private AdminConsole admin;
  @Mixin private ListOptions options;

  @Option(names = "--watch", description = "Refresh every second until interrupted.")
  private boolean watch;

  /** Whether the latest response listed a member that Hazelcast should not have. */
  private boolean hasIntruder;

  @Override
  public Integer call() {
    var client = admin.client();
    Supplier<String> text = () -> report(client);
    // The first request must succeed even with --watch, because the address may be wrong.
    var first = text.get();
    var out = admin.out();
    if (watch) {
      new Watch(out, form(), () -> LockSupport.parkNanos(INTERVAL.toNanos())).run(first, text);
    } else {
      out.print(first);
      out.flush();
    }
    return hasIntruder ? FAILED : OK;
  }

  private String report(AdminClient client) {
    JsonObject json = client.get("/members").getAsJsonObject();
    var members = Json.read(json, NodeView.Members.class);
    hasIntruder = members.members().stream().anyMatch(members::isIntruder);
    var listed = options.selectIn(json, "members", client, "/members");
    var verdict = client.value("/verdict", Verdict.class);
    var majority = client.find("/majority", MajorityHealth.class);
    if (admin.isJson()) {
      majority.ifPresent(it -> json.add("majority", JsonParser.parseString(Json.line(it))));
      listed.hint("members").ifPresent(admin::hint);
      json.add("members", listed.rows());
      json.add("verdict", JsonParser.parseString(Json.line(verdict)));
      return Json.line(json) + System.lineSeparator();
    }
    return text(members, listed.rows())
        + (json.has("log") ? voters(Json.read(json.get("log"), LogHealth.class)) : "")
        + majority.map(it -> it.describeList() + System.lineSeparator()).orElse("")
        + verdict.line()
        + System.lineSeparator()
        + listed.hint("members").map(line -> line + System.lineSeparator()).orElse("");
  }

  private Watch.Form form() {
    if (admin.isJson()) {
      return Watch.Form.JSON;
    }
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent()
        ? Watch.Form.SCREEN
        : Watch.Form.TEXT;
  }

  static String text(NodeView.Members members, JsonArray listed) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    var titles =
        Lists.newArrayList(
            "name",
            "incarnation",
            "state",
            "version",
            "round trip",
            "link",
            "hazelcast",
            "weight",
            "gossip",
            "commit");
    boolean hasAppVersions = members.members().stream().anyMatch(it -> !appVersion(it).equals("-"));
    if (hasAppVersions) {
      titles.add("app version");
    }
    var table = new Table(titles.toArray(String[]::new));
    for (var row : listed) {
      var member = Json.read(row, NodeView.MemberRow.class);
      var cells = ObjectArrays.concat(cells(members, member), commit(member));
      if (hasAppVersions) {
        cells = ObjectArrays.concat(cells, appVersion(member));
      }
      if (members.isIntruder(member)) {
        table.wrong(cells);
      } else {
        table.row(cells);
      }
    }
    table.print(out);
    long up = members.members().stream().filter(NodeView.MemberRow::isUp).count();
    out.printf(
        Locale.ROOT,
        "%d of %d up; %s is %s; %s%n",
        up,
        members.members().size(),
        members.node(),
        members.localHealth() == 0
            ? "healthy"
            : "degraded (local health " + members.localHealth() + ")",
        members.views());
    out.flush();
    return text.toString();
  }

  /** No table, so that scripts still find one row for each member. */
  static String voters(LogHealth log) {
    return log.voters().stream()
        .map(it -> it.name() + " " + it.role() + lag(it))
        .collect(Collectors.joining(", ", "voters: ", System.lineSeparator()));
  }

  /** A new leader counts the whole log as the lag of a voter that has not replied to it. */
  private static String lag(LogHealth.Row voter) {
    return voter.lag() == null || voter.role().equals("absent") ? "" : " (lag " + voter.lag() + ")";
  }

  private static Object[] cells(NodeView.Members members, NodeView.MemberRow member) {
    boolean isSelf = member.name().equals(members.node());
    if (member.isForeign() || member.state().equals(NodeView.MemberRow.UNKNOWN)) {
      return new Object[] {
        member.name(),
        member.isForeign() ? "-" : member.incarnation(),
        member.isForeign() ? "NO NODE" : "unknown to gossip",
        "-",
        "-",
        link(member),
        "member",
        "-",
        "-"
      };
    }
    return new Object[] {
      member.name() + (isSelf ? " *" : ""),
      member.incarnation(),
      member.state() + (member.isUp() && member.leaving() ? ", leaving" : ""),
      member.version(),
      isSelf || !member.isUp() || member.roundTripMicros() < 0
          ? "-"
          : millis(member.roundTripMicros()),
      link(member),
      arbiter(member),
      member.weight(),
      member.gossip()
    };
  }

  private static String commit(NodeView.MemberRow member) {
    return member.commit().isEmpty() ? "-" : member.commit() + " " + member.commitDate();
  }

  /** The JSON of a node of release 7 lacks the key. */
  private static String appVersion(NodeView.MemberRow member) {
    return Strings.isNullOrEmpty(member.appVersion()) ? "-" : member.appVersion();
  }

  private static String arbiter(NodeView.MemberRow member) {
    if (member.inArbiter()) {
      return member.arbiterReady() ? "member" : "joining";
    }
    // A member whose Hazelcast has not joined yet does not count as a disagreement.
    boolean isStarting = member.isUp() && !member.arbiterReady() && !member.arbiter().isEmpty();
    return isStarting ? "starting" : "-";
  }

  private static String link(NodeView.MemberRow member) {
    return member.linked() ? "up" : "-";
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.1f ms", micros / 1_000.0);
  }
}

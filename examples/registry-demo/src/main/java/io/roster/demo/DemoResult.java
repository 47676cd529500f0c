package io.roster.demo;

import com.google.common.base.CaseFormat;
import io.roster.demo.cluster.DemoCluster;
import io.roster.demo.input.ChatInput;
import io.roster.demo.load.Account;
import io.roster.demo.load.Account.Count;
import io.roster.node.cli.Table;
import io.roster.testkit.report.JsonLine;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The verdict of the demo, as a table and as JSON.
 *
 * <p>A post is lost if it was acknowledged but is not stored. It is duplicated if a room handled
 * one call twice; a retry is a new call. If the checksums of a sender and its room differ, all
 * posts of that sender count as out of order. In JSON, the counts of the input are at the top
 * level, and those of the generated posts under {@code load}. The key {@code merged} is always 0,
 * because a room in a database has one history.
 */
record DemoResult(ChatInput chat, Run run, Account input, Account load) {

  /**
   * The course of the run.
   *
   * @param seconds the duration of the traffic
   * @param failure the fault from which the cluster did not recover in time
   * @param lockKept whether the leader was seen with its lock after the kill of its node
   * @param nameResolved whether a name of both sides was seen with one owner after the heal
   */
  record Run(
      int nodesStarted,
      int nodesAtEnd,
      boolean split,
      double seconds,
      Optional<String> failure,
      boolean lockKept,
      boolean nameResolved) {}

  /** Empty if the demo has passed. */
  List<String> problems() {
    var problems = new ArrayList<>(run.failure().stream().toList());
    int survivors = DemoCluster.NODES.size() - 1;
    if (run.nodesAtEnd() != survivors) {
      problems.add("expected %d nodes at the end, got: %d".formatted(survivors, run.nodesAtEnd()));
    }
    if (input.get(Count.SENT) != chat.posts()) {
      problems.add(
          "expected to send %d posts of the input, got: %d"
              .formatted(chat.posts(), input.get(Count.SENT)));
    }
    problems.addAll(input.plus(load).problems());
    return problems;
  }

  private long postsPerSecond() {
    return Math.round(input.plus(load).get(Count.ACKNOWLEDGED) / run.seconds());
  }

  void print(PrintWriter out) {
    var table = new Table("posts", "input", "load", "total", "");
    for (var count : EnumSet.complementOf(EnumSet.of(Count.MERGED))) {
      table.row(
          count.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          number(input.get(count)),
          number(load.get(count)),
          number(input.plus(load).get(count)),
          count.meaning());
    }
    out.println();
    table.print(out);
    out.println();
    if (problems().isEmpty()) {
      out.printf(
          "Every post is stored once and in order, after %s.%n",
          run.split()
              ? "a killed node, a network split, and all nodes killed at once"
              : "a killed node and all nodes killed at once (the split was skipped)");
      out.printf("%s posts a second on average, including the faults.%n", number(postsPerSecond()));
    } else {
      out.println("The demo has FAILED.");
    }
  }

  /** The counts of the input are at the top level, and those of the load under {@code load}. */
  String toJson() {
    var json =
        new JsonLine()
            .put("nodesStarted", run.nodesStarted())
            .put("nodesAtEnd", run.nodesAtEnd())
            .put("split", run.split())
            .put("lockKept", run.lockKept())
            .put("nameResolved", run.nameResolved())
            .put("rooms", chat.rooms().size())
            .put("posts", chat.posts());
    return put(json, input)
        .put("load", put(new JsonLine(), load))
        .put("postsPerSecond", postsPerSecond())
        .put("seconds", run.seconds())
        .put("problems", problems())
        .put("ok", problems().isEmpty())
        .toString();
  }

  private static JsonLine put(JsonLine json, Account account) {
    for (var count : Count.values()) {
      var key = CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, count.name());
      json.put(key, account.get(count));
    }
    return json;
  }

  private static String number(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }
}

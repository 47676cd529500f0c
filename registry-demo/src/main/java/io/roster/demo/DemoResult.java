package io.roster.demo;

import io.roster.demo.replay.RoomComparison;
import io.roster.testkit.report.JsonLine;
import java.time.Duration;

/** The verdict of the demo and its JSON form. */
record DemoResult(Nodes nodes, Posts posts, RoomComparison comparison, long moves, Duration took) {

  record Nodes(int started, int atEnd) {}

  record Posts(int rooms, int inInput, int acknowledged) {}

  /** Whether every post was acknowledged and stored exactly once, in order. */
  boolean isOk() {
    return posts.acknowledged() == posts.inInput()
        && comparison.matches()
        && nodes.started() == Demo.NODES_STARTED
        && nodes.atEnd() == Demo.NODES_AT_END;
  }

  String toJson() {
    return new JsonLine()
        .put("nodesStarted", nodes.started())
        .put("nodesAtEnd", nodes.atEnd())
        .put("rooms", posts.rooms())
        .put("posts", posts.inInput())
        .put("acknowledged", posts.acknowledged())
        .put("lost", comparison.lost())
        .put("duplicated", comparison.duplicated())
        .put("outOfOrder", comparison.outOfOrder())
        .put("moves", moves)
        .put("seconds", took.toNanos() / 1e9)
        .put("ok", isOk())
        .toString();
  }
}

package io.roster.demo.replay;

import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.demo.chat.ChatEntry;
import io.roster.demo.chat.ChatRoom.Message;
import io.roster.demo.chat.ChatRoom.Read;
import io.roster.demo.chat.ChatRoom.RoomPage;
import io.roster.demo.chat.ChatRoom.RoomSummary;
import io.roster.demo.chat.ChatRoom.Summarize;
import io.roster.demo.input.ChatInput;
import io.roster.demo.input.ChatPost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Compares each room's count and digest with the input, and reads a room in full if they differ. If
 * a room does not reply, all its posts count as lost.
 */
public record RoomVerifier(ClientRooms rooms) {

  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final int PAGE = 500;

  public record Findings(RoomComparison comparison, Map<String, Integer> roomsByNode, long moves) {}

  private record Finding(RoomComparison comparison, Optional<RoomSummary> summary) {}

  /** Checks all rooms concurrently. Call it after the replay has ended. */
  public Findings run(ChatInput input, Map<String, Integer> acknowledged) {
    var checks = new ArrayList<CompletableFuture<Finding>>();
    for (var room : input.rooms().entrySet()) {
      int count = acknowledged.getOrDefault(room.getKey(), 0);
      checks.add(
          CompletableFuture.supplyAsync(
              () -> check(room.getKey(), room.getValue(), count), Thread::startVirtualThread));
    }
    var comparison = RoomComparison.MATCH;
    var byNode = new TreeMap<String, Integer>();
    long moves = 0;
    for (var check : checks) {
      var finding = check.join();
      comparison = comparison.plus(finding.comparison());
      if (finding.summary().isPresent()) {
        var summary = finding.summary().get();
        byNode.merge(summary.node(), 1, Integer::sum);
        moves += summary.moves();
      }
    }
    return new Findings(comparison, byNode, moves);
  }

  private Finding check(String room, List<ChatPost> posts, int acknowledged) {
    Optional<RoomSummary> summary = ask(room, Summarize::new);
    if (summary.isEmpty()) {
      return new Finding(new RoomComparison(acknowledged, 0, 0), summary);
    }
    long held = summary.get().posts();
    boolean isAsExpected =
        held == acknowledged
            && RoomComparison.digest(posts, acknowledged).equals(summary.get().digest());
    return new Finding(
        isAsExpected
            ? RoomComparison.MATCH
            : RoomComparison.of(posts, acknowledged, readAll(room, held)),
        summary);
  }

  private List<ChatEntry> readAll(String room, long held) {
    var entries = new ArrayList<ChatEntry>();
    for (long first = 1; first <= held; first += PAGE) {
      long from = first;
      Optional<RoomPage> page = ask(room, replyTo -> new Read(from, PAGE, replyTo));
      page.ifPresent(p -> entries.addAll(p.entries()));
    }
    return entries;
  }

  private <R> Optional<R> ask(String room, Function<ReplyTo<R>, Message> request) {
    long deadline = System.nanoTime() + REPLY_TIMEOUT.toNanos();
    while (true) {
      if (rooms.ask(room, request) instanceof CallResult.Replied<R>(R answer)) {
        return Optional.of(answer);
      }
      if (System.nanoTime() - deadline > 0) {
        return Optional.empty();
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }
}

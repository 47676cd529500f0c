package io.roster.demo.replay;

import io.roster.demo.chat.ChatDigest;
import io.roster.demo.chat.ChatEntry;
import io.roster.demo.input.ChatPost;
import java.util.HashMap;
import java.util.List;

/**
 * Compares the entries of a room with the acknowledged posts.
 *
 * @param lost acknowledged posts that are missing or have different content
 * @param duplicated entries that repeat a sequence number
 * @param outOfOrder entries that follow one with a higher number
 */
public record RoomComparison(int lost, int duplicated, int outOfOrder) {

  public static final RoomComparison MATCH = new RoomComparison(0, 0, 0);

  /** The digest of a room that holds exactly the first {@code count} of these posts. */
  public static ChatDigest digest(List<ChatPost> posts, int count) {
    var digest = ChatDigest.EMPTY;
    for (var post : posts.subList(0, count)) {
      digest = digest.then(post.user(), post.text());
    }
    return digest;
  }

  /** Compares {@code held} with the first {@code acknowledged} posts. */
  public static RoomComparison of(List<ChatPost> posts, int acknowledged, List<ChatEntry> held) {
    var byNumber = new HashMap<Long, ChatEntry>();
    int duplicated = 0;
    int outOfOrder = 0;
    long highest = 0;
    for (var entry : held) {
      if (byNumber.putIfAbsent(entry.sequence(), entry) != null) {
        duplicated++;
      } else if (entry.sequence() < highest) {
        outOfOrder++;
      }
      highest = Math.max(highest, entry.sequence());
    }
    int lost = 0;
    for (int number = 1; number <= acknowledged; number++) {
      var post = posts.get(number - 1);
      var expected = new ChatEntry(number, post.user(), post.text());
      if (!expected.equals(byNumber.get((long) number))) {
        lost++;
      }
    }
    return new RoomComparison(lost, duplicated, outOfOrder);
  }

  public RoomComparison plus(RoomComparison other) {
    return new RoomComparison(
        lost + other.lost, duplicated + other.duplicated, outOfOrder + other.outOfOrder);
  }

  public boolean matches() {
    return equals(MATCH);
  }
}

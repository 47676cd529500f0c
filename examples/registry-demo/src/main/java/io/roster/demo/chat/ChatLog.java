package io.roster.demo.chat;

import com.google.common.hash.Hashing;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The state of a room: its latest lines, and a count and checksum of all posts of each sender. The
 * state stays small, because it is stored before every reply.
 */
public record ChatLog(List<String> latest, Map<String, Tally> senders) {

  static final ChatLog EMPTY = new ChatLog(List.of(), Map.of());

  private static final int LATEST_MAX = 5;

  /**
   * The posts of one sender.
   *
   * @param checksum depends on the content and the order of all posts
   * @param merged how many of the posts came from the other side of a split
   * @param attempt the sender's latest attempt to send a post
   * @param duplicated how often the room has handled one attempt again
   */
  public record Tally(long posts, long checksum, long merged, long attempt, long duplicated) {

    public static final Tally NONE = new Tally(0, 0, 0, 0, 0);

    /** The tally after one more post. */
    public Tally with(String line) {
      var hash = Hashing.farmHashFingerprint64().newHasher().putLong(checksum);
      return new Tally(
          posts + 1, hash.putUnencodedChars(line).hash().asLong(), merged, attempt, duplicated);
    }

    private Tally attempted(long number) {
      long again = number == attempt ? 1 : 0;
      return new Tally(posts, checksum, merged, Math.max(attempt, number), duplicated + again);
    }

    /** A sender's posts have no gaps, so the longer tally includes the shorter one. */
    private Tally merge(Tally theirs) {
      Tally longer = theirs.posts > posts ? theirs : this;
      return new Tally(
          longer.posts,
          longer.checksum,
          merged + longer.posts - posts,
          Math.max(attempt, theirs.attempt),
          Math.max(duplicated, theirs.duplicated));
    }
  }

  public Tally of(String sender) {
    return senders.getOrDefault(sender, Tally.NONE);
  }

  /** A retry is a new attempt, so only the cluster can deliver the same attempt twice. */
  ChatLog attempted(String sender, long attempt) {
    var tallies = new HashMap<>(senders);
    tallies.put(sender, of(sender).attempted(attempt));
    return new ChatLog(latest, tallies);
  }

  /** Adds only a sender's next post. A repeated post, or one after a gap, changes nothing. */
  ChatLog with(String sender, long number, String line) {
    if (number != of(sender).posts() + 1) {
      return this;
    }
    var tallies = new HashMap<>(senders);
    tallies.put(sender, of(sender).with(line));
    return new ChatLog(last(Stream.concat(latest.stream(), Stream.of(line))), tallies);
  }

  /** Joins the states of both sides of a split. */
  ChatLog merge(ChatLog theirs) {
    var tallies = new HashMap<>(senders);
    theirs.senders.forEach((sender, tally) -> tallies.put(sender, of(sender).merge(tally)));
    var lines = Stream.concat(theirs.latest.stream(), latest.stream()).distinct();
    return new ChatLog(last(lines), tallies);
  }

  private static List<String> last(Stream<String> lines) {
    var all = lines.toList();
    return List.copyOf(all.subList(Math.max(0, all.size() - LATEST_MAX), all.size()));
  }
}

package io.roster.demo.input;

import com.google.common.base.CharMatcher;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The positions of a post's fields in a row of {@code width} columns. */
record ChatColumns(int room, int user, int text, int width) {

  static final ChatColumns WITHOUT_HEADER = new ChatColumns(0, 1, 2, 3);

  private static final CharMatcher PUNCTUATION = CharMatcher.anyOf(" _-#:");

  /** Empty unless the row names all three columns. */
  static Optional<ChatColumns> ofHeader(List<String> row) {
    List<String> names = row.stream().map(ChatColumns::letters).toList();
    int room = indexOf(names, "room", "roomname", "channel", "channelname", "roomid", "channelid");
    int user = indexOf(names, "user", "username", "author", "sender", "name", "from", "userid");
    int text = indexOf(names, "text", "message", "messagetext", "post", "body", "content");
    return room < 0 || user < 0 || text < 0
        ? Optional.empty()
        : Optional.of(new ChatColumns(room, user, text, names.size()));
  }

  /** So {@code User Name}, {@code user_name} and {@code #username} are the same title. */
  private static String letters(String title) {
    return PUNCTUATION.removeFrom(title).toLowerCase(Locale.ROOT);
  }

  /** The first title has priority. */
  private static int indexOf(List<String> names, String... titles) {
    for (String title : titles) {
      if (names.contains(title)) {
        return names.indexOf(title);
      }
    }
    return -1;
  }

  boolean fits(List<String> row) {
    return row.size() > Math.max(text, Math.max(room, user))
        && row.stream().skip(width).allMatch(String::isEmpty);
  }
}

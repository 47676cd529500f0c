package io.roster.node.config.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import io.roster.net.internal.input.UserValues;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * The value of {@code roster.store}.
 *
 * <p>In a malformed URL, any part can be a password, and drivers and servers quote what they cannot
 * use. So parsing is stricter than the driver's, and its errors quote only the scheme.
 */
public sealed interface StoreUrl {

  String MEMORY = "memory";
  String POSTGRES = "jdbc:postgresql:";
  String SQLITE = "jdbc:sqlite:";

  /** Like {@link #parse}, but empty for {@value #MEMORY}. */
  static Optional<StoreUrl> ofDatabase(String store) {
    return UserValues.unquoted(store).equals(MEMORY) ? Optional.empty() : Optional.of(parse(store));
  }

  /** Throws {@link IllegalArgumentException} if the URL is malformed or of another database. */
  static StoreUrl parse(String text) {
    String url = UserValues.unquoted(text);
    if (url.indexOf('\uFFFD') >= 0) {
      throw new IllegalArgumentException(
          "expected a URL in UTF-8, got: another encoding, such as Latin-1");
    }
    if (url.startsWith(POSTGRES)) {
      return Postgres.parse(url);
    }
    if (url.startsWith(SQLITE)) {
      return Sqlite.parse(url.substring(SQLITE.length()));
    }
    var scheme = Pattern.compile("jdbc:[A-Za-z0-9]{1,20}:|[a-z]{1,20}://").matcher(url);
    throw new IllegalArgumentException(
        "expected jdbc:postgresql://HOST/DATABASE, jdbc:sqlite:FILE or memory, got: "
            + (scheme.lookingAt() ? scheme.group() + "..." : "something else"));
  }

  /** Cuts a message that quotes a user's input where a URL or a password begins. */
  static String hideIn(String message) {
    return message.replaceFirst("(?is)(jdbc:|postgres(?:ql)?://|password[=:\\s]).+", "$1...");
  }

  /** The URL without its parameters. */
  String location();

  /**
   * A database on a PostgreSQL server.
   *
   * @param parameters those that are not credentials, as written, with their {@code ?}
   * @param credentials the decoded parameters {@code user}, {@code password} and {@code
   *     sslpassword}
   */
  record Postgres(String location, String parameters, Map<String, String> credentials)
      implements StoreUrl {

    private static final Set<String> CREDENTIALS = Set.of("user", "password", "sslpassword");
    private static final Pattern HOST =
        Pattern.compile("(?:[\\w.-]+|\\[[\\w:.%]+])(?::([1-9]\\d{0,4}))?");
    private static final Pattern LOCATION =
        Pattern.compile(POSTGRES + "(?://([^/]*)/)?([^/@:;&=\\s\\p{Cntrl}]*)");

    private static Postgres parse(String url) {
      int query = url.indexOf('?');
      String location = query < 0 ? url : url.substring(0, query);
      checkLocation(location);
      var parameters = new StringJoiner("&", "?", "").setEmptyValue("");
      var credentials = new HashMap<String, String>();
      String rest = query < 0 ? "" : url.substring(query + 1);
      for (String parameter : Splitter.on('&').omitEmptyStrings().split(rest)) {
        int equals = parameter.indexOf('=');
        String name = equals < 0 ? parameter : parameter.substring(0, equals);
        String value = equals < 0 ? "" : decode(parameter.substring(equals + 1));
        boolean isPassword = name.endsWith("password");
        if (!name.matches("[A-Za-z]\\w*")
            || (!isPassword && parameter.toLowerCase(Locale.ROOT).contains("password="))) {
          throw malformed("malformed parameters");
        }
        if (CREDENTIALS.contains(name)) {
          credentials.put(name, value);
        } else {
          parameters.add(parameter);
        }
      }
      return new Postgres(location, parameters.toString(), Map.copyOf(credentials));
    }

    private static void checkLocation(String location) {
      if (location.contains("@")) {
        throw malformed("a user before the host");
      }
      var parts = LOCATION.matcher(location);
      if (!parts.matches() || (parts.group(1) == null && parts.group(2).isEmpty())) {
        throw malformed("a missing or malformed database name");
      }
      var _ = decode(parts.group(2));
      if (parts.group(1) != null) {
        for (String address : Splitter.on(',').split(parts.group(1))) {
          var host = HOST.matcher(address);
          if (!host.matches()
              || (host.group(1) != null && Integer.parseInt(host.group(1)) > 65_535)) {
            throw malformed("a malformed host or port");
          }
        }
      }
    }

    private static String decode(String text) {
      try {
        return URLDecoder.decode(text, UTF_8);
      } catch (IllegalArgumentException _) {
        throw malformed("a % that is not written as %25");
      }
    }

    private static IllegalArgumentException malformed(String problem) {
      return new IllegalArgumentException(
          "expected jdbc:postgresql://HOST[:PORT]/DATABASE[?NAME=VALUE&...], got: a URL with "
              + problem);
    }

    @Override
    public String toString() {
      return location;
    }
  }

  /** A SQLite file, by its absolute path. */
  record Sqlite(Path file) implements StoreUrl {

    private static Sqlite parse(String file) {
      if (file.isBlank() || file.contains(":memory:") || file.contains("mode=memory")) {
        throw malformed("a database in memory, which would lose all states");
      }
      if (file.startsWith(":") || file.startsWith("file:") || file.matches("(?s).*[?=].*")) {
        throw malformed("a URI or parameters instead of a plain path");
      }
      try {
        return new Sqlite(UserValues.path(file).toAbsolutePath());
      } catch (IllegalArgumentException _) {
        throw malformed("an invalid path, or one with a variable");
      }
    }

    private static IllegalArgumentException malformed(String problem) {
      return new IllegalArgumentException("expected jdbc:sqlite:FILE, got: " + problem);
    }

    @Override
    public String location() {
      return SQLITE + file;
    }
  }
}

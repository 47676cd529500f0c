package io.roster.node.http.internal;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import com.google.gson.annotations.SerializedName;
import java.util.List;

/**
 * What the bearer of a token may do: one line of the tokens file.
 *
 * @param name tokens with the same name share their idempotency keys
 * @param prefixes of names, locks and groups; a final {@code *} is ignored
 * @param messages names of message types; a final {@code *} matches any rest
 */
public record HttpToken(
    String name, List<Verb> verbs, List<String> prefixes, List<String> messages, String sha256) {

  /** A kind of request. */
  public enum Verb {
    @SerializedName("call")
    CALL,
    @SerializedName("cast")
    CAST,
    @SerializedName("find")
    FIND,
    @SerializedName("watch")
    WATCH,
    @SerializedName("register")
    REGISTER,
    @SerializedName("lock")
    LOCK
  }

  public HttpToken {
    checkArgument(
        name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"),
        "expected a name of 1 to 63 letters, digits, '.', '_' or '-', got: \"%s\"",
        name);
    // The value may be the token itself.
    checkArgument(
        sha256.matches("\\p{XDigit}{64}"),
        "expected 64 hexadecimal digits as sha256, got: something else");
    for (String pattern : Iterables.concat(prefixes, messages)) {
      checkArgument(
          pattern.matches("[^*]+\\*?|\\*"),
          "expected a prefix or message that is not empty and has * only at its end, got: \"%s\"",
          pattern);
    }
    sha256 = Ascii.toLowerCase(sha256);
  }

  /** Tokens are long and random, so they need neither a salt nor a slow hash. */
  public static String hash(String token) {
    return Hashing.sha256().hashString(token, UTF_8).toString();
  }

  /** Names that begin with {@code $} are Roster's own. */
  boolean allowsName(String name) {
    return !name.startsWith("$") && prefixes.stream().anyMatch(it -> name.startsWith(stem(it)));
  }

  /** Whether an allowed name can begin with {@code prefix}. */
  boolean allowsSomeOf(String prefix) {
    return allowsName(prefix) || prefixes.stream().anyMatch(it -> stem(it).startsWith(prefix));
  }

  /** The prefixes without their final {@code *}. */
  List<String> stems() {
    return prefixes.stream().map(HttpToken::stem).toList();
  }

  boolean allowsMessage(String type) {
    return messages.stream()
        .anyMatch(it -> it.endsWith("*") ? type.startsWith(stem(it)) : type.equals(it));
  }

  private static String stem(String pattern) {
    return pattern.endsWith("*") ? pattern.substring(0, pattern.length() - 1) : pattern;
  }
}

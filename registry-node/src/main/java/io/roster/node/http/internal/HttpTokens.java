package io.roster.node.http.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.primitives.Bytes;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Ticker;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.DiskTask;
import io.roster.net.internal.input.UserBytes;
import io.roster.net.internal.input.UserText;
import io.roster.net.internal.input.UserValues;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.http.internal.HttpToken.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/** The tokens file, which has one JSON object on each line and may change. Thread-safe. */
public final class HttpTokens {

  private static final Logger LOG = Loggers.of(HttpTokens.class);
  private static final int BYTES_MAX = 1 << 20;
  private static final long CHECK_NANOS = Duration.ofSeconds(1).toNanos();

  /** Below {@link #CHECK_NANOS}, so that a request finds the tokens current. */
  private static final Duration AHEAD_GAP = Duration.ofMillis(800);

  private final Path file;
  private final Ticker ticker;
  final DiskTask reload = new DiskTask("roster-http-tokens", this::loadIfChanged);
  private volatile Map<String, HttpToken> byHash;
  private volatile long checkedNanos;

  // Guarded by this.
  private String version = "";
  private String problem = "";

  HttpTokens(Path file, Ticker ticker) throws IOException {
    this.file = file;
    this.ticker = ticker;
    checkedNanos = ticker.nowNanos();
    try {
      byHash = parse(UserText.read(file, BYTES_MAX), file);
    } catch (IOException e) {
      throw new IOException(
          "expected a file of tokens for the HTTP port ('roster token' creates it), got: %s (%s)"
              .formatted(file, e.getClass().getSimpleName()),
          e);
    }
  }

  /** Throws what the start of the HTTP port would. */
  public static void check(Path file) throws IOException {
    var _ = new HttpTokens(file, Ticker.SYSTEM);
  }

  /** Adds a new token to a file, which is created if necessary, and returns the token. */
  public static String issue(
      Path file, String name, List<Verb> verbs, List<String> prefixes, List<String> messages)
      throws IOException {
    String token = "roster_" + random();
    String line =
        PortRequest.JSON.toJson(
            new HttpToken(name, verbs, prefixes, messages, HttpToken.hash(token)));
    byte[] bytes = Files.exists(file) ? UserBytes.read(file, BYTES_MAX) : new byte[0];
    checkArgument(
        !Bytes.contains(bytes, (byte) 0), "expected UTF-8 in %s, got: another encoding", file);
    String text = UserText.decode(bytes, file.toString());
    var _ = parse(text, file);
    Files.writeString(
        file,
        (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + line + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND,
        StandardOpenOption.SYNC);
    return token;
  }

  /** Returns 256 random bits as text for a header or a URL. */
  public static String random() {
    var bytes = new byte[32];
    new SecureRandom().nextBytes(bytes);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /**
   * A new token works at once. A changed or deleted line takes effect within a second. While the
   * disk is blocked, the tokens stay as they are.
   */
  Optional<HttpToken> find(String sha256) {
    if (!byHash.containsKey(sha256) || ticker.nowNanos() - checkedNanos >= CHECK_NANOS) {
      reload.run();
    }
    return Optional.ofNullable(byHash.get(sha256));
  }

  /** Keeps checking the file, so that no request waits for that. Blocks until an interrupt. */
  void checkAhead() {
    try {
      while (true) {
        Thread.sleep(AHEAD_GAP);
        loadIfChanged();
      }
    } catch (InterruptedException _) {
      // The port has closed.
    }
  }

  private synchronized void loadIfChanged() {
    try {
      var found = Files.readAttributes(file, BasicFileAttributes.class);
      String current = found.fileKey() + " " + found.lastModifiedTime() + " " + found.size();
      // A pipe can be read only once.
      if (found.isRegularFile() && !current.equals(version)) {
        byte[] bytes = UserBytes.read(file, BYTES_MAX);
        version = current;
        // A typo in another line must not keep a deleted token valid.
        String rest = Ascii.toLowerCase(UserBytes.ascii(bytes)).replaceAll("(?m)^\\h*(#|//).*", "");
        byHash = Map.copyOf(Maps.filterKeys(byHash, rest::contains));
        byHash = parse(UserText.decode(bytes, file.toString()), file);
        problem = "";
      }
    } catch (IOException | IllegalArgumentException e) {
      if (e instanceof NoSuchFileException) {
        byHash = Map.of();
        version = "";
      }
      if (!problem.equals(e.toString())) {
        problem = e.toString();
        LOG.warn(
            "HTTP port: cannot read the tokens, and keeps {} earlier ones: {}",
            byHash.size(),
            problem);
      }
    }
    checkedNanos = ticker.nowNanos();
  }

  static Map<String, HttpToken> parse(String text, Path file) {
    var json = new JsonMessages(Map.of(), MessageTypes.standard());
    var tokens = new HashMap<String, HttpToken>();
    List<String> lines = text.lines().map(line -> UserValues.withoutMark(line).strip()).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.isEmpty() || line.startsWith("#") || line.startsWith("//")) {
        continue;
      }
      try {
        // The error of the parser would quote the line, which may be a token.
        checkArgument(
            line.startsWith("{") && line.contains("}"),
            "expected one JSON object on each line, as 'roster token' writes it, got: something else");
        HttpToken token = json.argument("a token", HttpToken.class, line);
        HttpToken other = tokens.put(token.sha256(), token);
        checkArgument(
            other == null || other.equals(token),
            "expected each sha256 once, got: that of an earlier line");
      } catch (IllegalArgumentException e) {
        throw new IllegalArgumentException(file + ", line " + (i + 1) + ": " + e.getMessage(), e);
      }
    }
    return tokens;
  }
}

package io.roster.node.config;

import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.membership.internal.crypto.Keyring;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads the file of {@code --gossip-key-file}: one key per line, and the first one encrypts. A
 * {@code #} begins a comment.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class GossipKeyFile {

  private static final String KEY = "roster.cluster.gossip-key-file";

  private GossipKeyFile() {}

  public static Keyring read(Path file) {
    List<String> lines;
    try {
      lines = Secrets.lines(file);
    } catch (IllegalArgumentException e) {
      throw new BadOption(KEY, e);
    }
    try {
      return Keyring.parse(
          lines.stream().map(line -> UserValues.unquoted(line.replaceFirst("#.*", ""))).toList());
    } catch (IllegalArgumentException e) {
      throw new BadOption(KEY, new IllegalArgumentException(e.getMessage() + ", in " + file, e));
    }
  }
}

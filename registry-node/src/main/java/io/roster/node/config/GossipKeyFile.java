package io.roster.node.config;

import io.roster.net.membership.internal.crypto.Keyring;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the file of {@code --gossip-key-file}: one key per line, and the first one encrypts. */
public final class GossipKeyFile {

  private static final String KEY = "roster.cluster.gossip-key-file";

  private GossipKeyFile() {}

  public static Keyring read(Path file) {
    try {
      return Keyring.parse(Files.readAllLines(file));
    } catch (IOException e) {
      throw new BadOption(
          KEY, "a file that can be read", file + " (" + e.getClass().getSimpleName() + ")");
    } catch (IllegalArgumentException e) {
      throw new BadOption(KEY, new IllegalArgumentException(e.getMessage() + ", in " + file, e));
    }
  }
}

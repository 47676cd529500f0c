package io.roster.net.membership.internal.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;

/** Keeps rotated keys across restarts, in a file that only its owner can read. */
public record KeyringFile(Path file) {
  private static final Logger LOG = Loggers.of(KeyringFile.class);

  /** Throws if the file is damaged: without these keys the other members would reject the node. */
  public Optional<Keyring> read() {
    try {
      List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
      return lines.stream().allMatch(String::isBlank)
          ? Optional.empty()
          : Optional.of(Keyring.parse(lines));
    } catch (IOException | IllegalArgumentException e) {
      // Neither message contains a key.
      throw new IllegalStateException(
          "expected gossip keys in " + file + ", got: " + e.getMessage(), e);
    }
  }

  /** Replaces the file atomically and returns whether that succeeded. */
  boolean write(Keyring keyring) {
    try {
      PrivateFiles.createFolders(PrivateFiles.folderOf(file));
      String text = keyring.keys().stream().map(it -> it.encoded() + "\n").collect(joining());
      PrivateFiles.replace(file, text.getBytes(UTF_8));
      return true;
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, e.toString());
      return false;
    }
  }
}

package io.roster.net.membership.internal.udp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.InetAddresses;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.PrivateFiles;
import io.roster.net.membership.Member;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.KeyringFile;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * The gossip state in a node's data directory: last incarnation, member addresses and keys. Errors
 * of the state file are only logged.
 */
public final class NodeMemory {

  private static final Logger LOG = Loggers.of(NodeMemory.class);
  private static final String INCARNATION = "incarnation ";
  private static final String MEMBER = "member ";

  private final Path file;
  final KeyringFile keyFile;

  /** Whether the last write failed. Repeated failures are logged once. */
  private boolean failing;

  public NodeMemory(Path directory, NodeName name) {
    this.file = directory.resolve("gossip-" + name + ".txt");
    this.keyFile = new KeyringFile(directory.resolve("gossip-" + name + ".keys"));
  }

  /** Creates the directory. Throws {@link IllegalArgumentException} if it is not writable. */
  public NodeMemory checked() {
    var directory = PrivateFiles.folderOf(file);
    try {
      PrivateFiles.createFolders(directory);
      Files.delete(Files.createTempFile(directory, "gossip-", ".try"));
      return this;
    } catch (IOException e) {
      throw notWritable(directory, e);
    }
  }

  /** Like {@link #checked}, but it only reads the permissions, so it misses a full disk. */
  public NodeMemory checkedWithoutWriting() {
    var directory = PrivateFiles.folderOf(file);
    Path existing = directory;
    while (!Files.exists(existing, LinkOption.NOFOLLOW_LINKS)) {
      existing = PrivateFiles.folderOf(existing);
    }
    try {
      if (!Files.isDirectory(existing)) {
        throw new NotDirectoryException(existing.toString());
      }
      existing
          .getFileSystem()
          .provider()
          .checkAccess(existing, AccessMode.WRITE, AccessMode.EXECUTE);
      return this;
    } catch (IOException e) {
      throw notWritable(directory, e);
    }
  }

  private static IllegalArgumentException notWritable(Path directory, IOException e) {
    return new IllegalArgumentException(
        "expected a data directory that can be written to, got: " + directory + ": " + e, e);
  }

  /** The last incarnation, or zero. */
  public long incarnation() {
    for (String line : lines()) {
      if (line.startsWith(INCARNATION)) {
        try {
          long known = Long.parseLong(line.substring(INCARNATION.length()).strip());
          // Leave room for the next incarnation.
          if (known >= 0 && known < NodeId.INCARNATION_MAX) {
            return known;
          }
          LOG.warn("{}: expected less than {}, got: {}", file, NodeId.INCARNATION_MAX, line);
        } catch (NumberFormatException e) {
          LOG.warn("{}: expected a number after \"incarnation\", got: {}", file, line);
        }
      }
    }
    return 0;
  }

  public List<InetSocketAddress> addresses() {
    return addresses(lines());
  }

  private static List<InetSocketAddress> addresses(List<String> lines) {
    var addresses = new ArrayList<InetSocketAddress>();
    for (String line : lines) {
      if (line.startsWith(MEMBER)) {
        parse(line.substring(MEMBER.length()).strip(), addresses);
      }
    }
    return addresses;
  }

  /** The keys from the last rotation. They override the configured keys. */
  public Optional<Keyring> keyring() {
    return keyFile.read();
  }

  synchronized void saveIncarnation(NodeId self) {
    write(self, UnaryOperator.identity());
  }

  synchronized void save(NodeId self, Collection<Member> members) {
    write(self, earlier -> KnownAddresses.merge(earlier, members, self.name()));
  }

  private void write(NodeId self, UnaryOperator<List<InetSocketAddress>> change) {
    var before = lines();
    var lines = new ArrayList<>(List.of(INCARNATION + self.incarnation()));
    for (var address : change.apply(addresses(before))) {
      lines.add(MEMBER + address.getAddress().getHostAddress() + " " + address.getPort());
    }
    if (lines.equals(before)) {
      return;
    }
    try {
      PrivateFiles.createFolders(PrivateFiles.folderOf(file));
      PrivateFiles.replace(file, (String.join("\n", lines) + "\n").getBytes(UTF_8));
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("cannot write {}, will retry: {}", file, e.toString());
      }
      failing = true;
    }
  }

  private List<String> lines() {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      LOG.warn("cannot read {}: {}", file, e.toString());
      return List.of();
    }
  }

  private static void parse(String text, List<InetSocketAddress> into) {
    var parts = text.split(" ", 2);
    try {
      into.add(
          new InetSocketAddress(InetAddresses.forString(parts[0]), Integer.parseInt(parts[1])));
    } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
      LOG.warn("expected an address and a port, got: {}", text);
    }
  }
}

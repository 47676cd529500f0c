package io.roster.node.admin;

import io.roster.net.internal.PrivateFiles;
import io.roster.net.internal.UserFolder;
import io.roster.node.config.internal.IpAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A file with the token of a running node, readable only by the node's user. That user's commands
 * find it by the admin address.
 *
 * <p>An attacker may have created the folder or file, so symbolic links and other owners are
 * refused.
 *
 * <p>The token is generated at each start and is never the configured one: after a crash the file
 * stays, and another user could listen on the port for a command that sends it. Machines that share
 * a home directory and a loopback port overwrite each other's file, and need a configured token. A
 * Unix socket with peer credentials would not work for a browser.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class TokenFile implements AutoCloseable {

  private static final int BYTES_MAX = 4096;

  private final Path folder;
  private final List<String> names;
  private final String token;

  private TokenFile(Path folder, List<String> names, String token) {
    this.folder = folder;
    this.names = names;
    this.token = token;
  }

  /** Writes to the first usable folder, and replaces the file of an earlier node. */
  static TokenFile write(InetSocketAddress admin, String token) throws IOException {
    return write(UserFolder.candidates(), admin, token);
  }

  static TokenFile write(List<Path> folders, InetSocketAddress admin, String token)
      throws IOException {
    var names = names(admin);
    var failures = new ArrayList<String>();
    for (var folder : folders) {
      try {
        for (var name : names) {
          replace(folder, name, token);
        }
        return new TokenFile(folder, names, token);
      } catch (IOException e) {
        failures.add(e.toString());
      }
    }
    throw new IOException(String.join("; ", failures));
  }

  public static Optional<String> find(InetSocketAddress admin) {
    return find(UserFolder.candidates(), admin);
  }

  static Optional<String> find(List<Path> folders, InetSocketAddress admin) {
    var name = names(admin).getFirst();
    return folders.stream().flatMap(folder -> read(folder, name).stream()).findFirst();
  }

  /** Deletes the file, unless another node has replaced it. */
  @Override
  public void close() {
    names.forEach(this::delete);
  }

  private void delete(String name) {
    if (read(folder, name).filter(token::equals).isPresent()) {
      try {
        Files.deleteIfExists(folder.resolve(name));
      } catch (IOException e) {
        // The token is no longer valid, and the next node replaces the file.
      }
    }
  }

  /** Local commands use loopback to reach a node that listens on all interfaces. */
  private static List<String> names(InetSocketAddress admin) {
    var address = IpAddresses.plain(admin.getAddress());
    return (address.isAnyLocalAddress() ? IpAddresses.loopbacks() : List.of(address))
        .stream()
            .map(ip -> "admin-" + ip.getHostAddress().replace(':', '.') + "-" + admin.getPort())
            .toList();
  }

  private static void replace(Path folder, String name, String token) throws IOException {
    var fresh = UserFolder.draft(folder, name, token);
    try {
      PrivateFiles.rename(fresh, folder.resolve(name));
    } finally {
      Files.deleteIfExists(fresh);
    }
  }

  private static Optional<String> read(Path folder, String name) {
    var file = folder.resolve(name);
    if (!Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      return Optional.empty();
    }
    try (var in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return isPrivate(folder, file)
          ? Optional.of(new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8).strip())
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** If we can read an owner-only file, we are its owner or root. */
  private static boolean isPrivate(Path folder, Path file) throws IOException {
    return Files.getOwner(folder).equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS))
        && (!PrivateFiles.isPosix(file)
            || Files.getPosixFilePermissions(file, LinkOption.NOFOLLOW_LINKS)
                .equals(PosixFilePermissions.fromString("rw-------")));
  }
}

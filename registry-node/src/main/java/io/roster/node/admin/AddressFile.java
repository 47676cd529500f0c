package io.roster.node.admin;

import io.roster.core.internal.log.Loggers;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.IpAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * The file {@code admin-NAME.address} in the data directory, if the node has one. It tells the
 * health check, which cannot read flags or configuration files, the host and port to connect to.
 */
final class AddressFile {

  private static final Logger LOG = Loggers.of(AddressFile.class);

  private final Optional<Path> file;

  /** A second node with this name may fail to start. It must not delete the first one's file. */
  private boolean isWritten;

  AddressFile(NodeOptions options) {
    file = options.dataDirectory().map(it -> it.resolve("admin-" + options.name() + ".address"));
  }

  void write(InetSocketAddress bound) {
    if (file.isEmpty()) {
      return;
    }
    var host =
        bound.getAddress().isAnyLocalAddress()
            ? IpAddresses.loopbacks().getFirst()
            : bound.getAddress();
    try {
      Files.writeString(file.get(), new HostPort(host.getHostAddress(), bound.getPort()) + "\n");
      isWritten = true;
    } catch (IOException e) {
      LOG.warn("admin port: cannot write its address for the health check: {}", e.toString());
    }
  }

  void delete() {
    try {
      if (isWritten) {
        isWritten = false;
        Files.deleteIfExists(file.orElseThrow());
      }
    } catch (IOException e) {
      // The next node with this name replaces the file.
    }
  }
}

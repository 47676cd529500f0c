package io.roster.net.internal.entry;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/**
 * Serves the lists, watches and leases of one client's connection. Thread-safe and non-blocking.
 */
@FunctionalInterface
public interface RegistrySession {
  /** Takes an encoded {@code RegistryRequest}, and passes the encoded reply to {@code respond}. */
  void serve(ByteString request, Consumer<ByteString> respond);

  /** Ends the watches and waits of a connection that has closed. */
  default void close() {}
}

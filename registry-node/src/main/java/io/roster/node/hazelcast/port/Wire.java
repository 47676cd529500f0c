package io.roster.node.hazelcast.port;

import java.io.IOException;

/** A connection during its handshake. Blocks. */
interface Wire {

  /** Reads exactly {@code count} bytes. */
  byte[] read(int count) throws IOException;

  void write(byte[] bytes) throws IOException;
}

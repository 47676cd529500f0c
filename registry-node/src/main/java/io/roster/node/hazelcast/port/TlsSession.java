package io.roster.node.hazelcast.port;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;

/**
 * An established TLS connection. {@code early} holds encrypted bytes that followed the handshake.
 */
record TlsSession(SSLEngine engine, ByteBuffer early) {}

package io.roster.net.wire;

import com.google.protobuf.ByteString;

/** The encoded detail of a {@code Crashed}, with the alias of its type. */
public record EncodedDetail(String type, ByteString value) {}

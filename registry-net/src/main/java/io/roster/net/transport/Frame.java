package io.roster.net.transport;

import com.google.protobuf.ByteString;

/** One encoded protobuf message of a feature. */
public record Frame(Feature feature, ByteString payload) {}

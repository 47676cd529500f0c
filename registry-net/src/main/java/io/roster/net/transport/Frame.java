package io.roster.net.transport;

import com.google.protobuf.ByteString;

/**
 * One encoded protobuf message of a feature.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public record Frame(Feature feature, ByteString payload) {}

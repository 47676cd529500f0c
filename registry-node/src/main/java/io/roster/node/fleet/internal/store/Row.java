package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * What a worker starts with.
 *
 * @param version zero if there is no row
 * @param state absent if the worker is new; it may have no bytes
 * @param args those of a declared worker; otherwise empty
 * @param kept oldest first; empty unless they were asked for
 */
public record Row(long version, Optional<ByteString> state, ByteString args, List<Kept> kept) {}

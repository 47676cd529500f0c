package io.roster.node.hazelcast;

import io.roster.node.hazelcast.internal.MapSchema;
import java.io.IOException;

/** Merges the encoded values of a map. The released merge policies have it in their signatures. */
record Schema<V, O, A>(MapSchema<V, O, A> map) {
  byte[] join(byte[] one, byte[] other) throws IOException {
    var values = map.values();
    return values.encode(map.join().apply(values.decode(one), values.decode(other)));
  }
}

package io.roster.net.membership.internal.swim;

import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The open outgoing streams and their purposes. */
final class Streams {

  sealed interface Purpose {}

  record ForProbe(long sequence) implements Purpose {}

  record ForSync(InetSocketAddress peer) implements Purpose {}

  record ForReconnect() implements Purpose {}

  private final Context context;
  private final Map<Long, Purpose> open = new HashMap<>();
  private long last;

  Streams(Context context) {
    this.context = context;
  }

  long open(Purpose purpose, InetSocketAddress to, StreamMessage first) {
    long stream = ++last;
    open.put(stream, purpose);
    context.emit(new GossipEffect.Open(stream, to, first));
    return stream;
  }

  /** The sequence of the probe that opened the stream, if a probe did. */
  Optional<Long> probe(long stream) {
    return open.get(stream) instanceof ForProbe(long sequence)
        ? Optional.of(sequence)
        : Optional.empty();
  }

  /** Empty unless this node opened the stream for a sync. */
  Optional<InetSocketAddress> syncPeer(long stream) {
    return open.get(stream) instanceof ForSync(var peer) ? Optional.of(peer) : Optional.empty();
  }

  boolean isForReconnect(long stream) {
    return open.get(stream) instanceof ForReconnect;
  }

  boolean isOpen(long stream) {
    return open.containsKey(stream);
  }

  void close(long stream) {
    if (open.remove(stream) != null) {
      context.emit(new GossipEffect.Close(stream));
    }
  }

  void remove(long stream) {
    open.remove(stream);
  }

  void write(long stream, StreamMessage message, boolean last) {
    context.emit(new GossipEffect.Write(stream, message, last));
  }

  long syncs() {
    return open.values().stream().filter(ForSync.class::isInstance).count();
  }

  boolean syncing(InetSocketAddress peer) {
    return open.containsValue(new ForSync(peer));
  }
}

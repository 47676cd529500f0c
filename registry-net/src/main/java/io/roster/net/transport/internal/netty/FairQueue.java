package io.roster.net.transport.internal.netty;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The frames that wait for a congested connection. Frames with one key stay in order, and the keys
 * take turns. Not thread-safe.
 *
 * <p>Small and large frames take turns separately, and get equal shares of the bytes. So a small
 * frame waits for at most one large frame of other keys, however many keys have such frames.
 */
final class FairQueue {

  /** The frames of one key. */
  private static final class Flow {
    @SuppressWarnings("JdkObsolete") // growing an array would take long under the spin lock
    final Queue<Entry> entries = new LinkedList<>();

    long bytes;
  }

  /** The frames between two with the key {@link Outgoing#BEHIND_ALL}. */
  private static final class Span {
    int frames;
    @Nullable Outgoing end;
  }

  private record Entry(Outgoing frame, Span span) {}

  private final Map<Long, Flow> flows = new HashMap<>();

  /** Each flow is in one of these two, by the size of its oldest frame. */
  private final Queue<Flow> small = new ArrayDeque<>();

  private final Queue<Flow> large = new ArrayDeque<>();

  /** Those that have an end, oldest first. */
  private final Queue<Span> ended = new ArrayDeque<>();

  private Span open = new Span();

  /** How many bytes of small frames may go before the next large one. */
  private long smallShare = Outgoing.LARGE_BYTES;

  boolean isEmpty() {
    return flows.isEmpty() && ended.isEmpty();
  }

  /** Whether a frame with this key has to wait behind others. */
  boolean holds(long key) {
    return !isEmpty() && (key == Outgoing.BEHIND_ALL || flows.containsKey(key));
  }

  long bytesOf(long key) {
    Flow flow = flows.get(key);
    return flow == null ? 0 : flow.bytes;
  }

  void add(Outgoing frame) {
    if (frame.key() == Outgoing.BEHIND_ALL) {
      open.end = frame;
      ended.add(open);
      open = new Span();
      return;
    }
    Flow flow = flows.computeIfAbsent(frame.key(), key -> new Flow());
    flow.entries.add(new Entry(frame, open));
    flow.bytes += frame.heapBytes();
    open.frames++;
    if (flow.entries.size() == 1) {
      awaitTurn(flow);
    }
  }

  /** The queue must not be empty. */
  Outgoing remove() {
    if (!ended.isEmpty() && ended.element().frames == 0) {
      return requireNonNull(ended.remove().end);
    }
    boolean isSmall = large.isEmpty() || (smallShare > 0 && !small.isEmpty());
    Flow flow = (isSmall ? small : large).remove();
    Entry entry = flow.entries.remove();
    long bytes = entry.frame.heapBytes();
    smallShare = isSmall ? smallShare - bytes : bytes;
    entry.span.frames--;
    flow.bytes -= bytes;
    if (flow.entries.isEmpty()) {
      flows.remove(entry.frame.key());
    } else {
      awaitTurn(flow);
    }
    return entry.frame;
  }

  private void awaitTurn(Flow flow) {
    (flow.entries.element().frame.isLarge() ? large : small).add(flow);
  }
}

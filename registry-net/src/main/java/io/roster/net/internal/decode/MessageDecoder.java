package io.roster.net.internal.decode;

import com.google.common.primitives.Ints;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.DecodeMeter;
import io.roster.net.codec.internal.DecodeMeter.Decoding;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClusterFeature;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the messages that one node receives. Thread-safe and non-blocking.
 *
 * <p>A message is decoded on the thread that has read it. If it turns out to be <i>heavy</i>, which
 * means that it has many objects, that attempt stops, and the message waits in {@link SenderQueues}
 * for another thread. There its objects draw from the budget as they are made, and it is refused as
 * soon as they do not fit. Only the later signals of the same sender wait behind it.
 */
public final class MessageDecoder {
  /** Making this many bytes of objects takes about a millisecond. */
  private static final int LIGHT_BYTES = 512 << 10;

  /** A shorter message cannot be heavy, and is not measured. */
  public static final int SHORT_BYTES = 4 << 10;

  private static final Decoded NO_ROOM = new Decoded.NoRoom();

  /**
   * Where a signal comes from.
   *
   * @param lane the key of its lane, which is the serial of the sending process
   * @param receivers where many senders share the key, only signals with a receiver in common need
   *     an order. A signal without any keeps its order with all others
   */
  public record Source(NodeId node, long lane, Supplier<List<?>> receivers) {
    public Source(NodeId node, long lane) {
      this(node, lane, List::of);
    }
  }

  private final ProcessSystem system;
  private final ByteBudget budget;
  private final SenderQueues queues;
  private final Backlog growing;
  private volatile Predicate<NodeId> namesPublishers = node -> true;

  private MessageDecoder(ProcessSystem system) {
    this.system = system;
    budget = ByteBudget.of(system);
    queues = new SenderQueues(budget, "decoder@" + system.node().name());
    growing = budget.open("decoding", () -> "the objects of messages");
  }

  public static MessageDecoder of(ProcessSystem system) {
    return system.extension(MessageDecoder.class, () -> new MessageDecoder(system));
  }

  /** Call it before adding other link listeners, so that "link down" follows the last signals. */
  public void follow(Transport transport) {
    namesPublishers =
        node ->
            node.equals(transport.self())
                || ClusterFeature.PUBLISHERS.isIn(transport.protocol(node.name()));
    transport.onLinks(
        new Transport.LinkListener() {
          @Override
          public void onUp(NodeId peer) {}

          @Override
          public CompletableFuture<?> beforeDown(NodeId peer) {
            return queues.finish(peer);
          }

          @Override
          public void onDown(NodeId peer) {
            queues.drop(peer);
          }
        });
  }

  /**
   * The {@link Source#receivers} of a signal to this node. The address counts besides its process,
   * because that can change while a message waits.
   */
  public List<?> receiversAt(Destination to) {
    return switch (to) {
      case Pid pid -> List.of(pid, SignalGateway.of(system).latest(pid));
      case Named named ->
          List.of(
              named, system.names().whereis(named.name()).<Object>map(pid -> pid).orElse(named));
      case Alias alias -> List.of(alias);
    };
  }

  /** Runs {@code then} now or on another thread, behind the earlier signals of the source. */
  public void decode(Source from, int encodedBytes, Decoding decoding, Consumer<Decoded> then) {
    boolean isBehind = !queues.isEmpty() && queues.blocks(ordered(from));
    Decoded light = isBehind ? null : decodeIfLight(encodedBytes, decoding);
    if (light != null) {
      then.accept(light);
      return;
    }
    SenderQueues.Task task =
        hasTurn -> {
          Decoded result =
              hasTurn ? decodeHeavy(encodedBytes, decoding) : decodeIfLight(encodedBytes, decoding);
          return result == null ? null : () -> then.accept(result);
        };
    if (!queues.offer(ordered(from), encodedBytes, task)) {
      then.accept(NO_ROOM);
    }
  }

  /** Like {@link #decode} for a signal that is never refused. */
  public void inOrder(Source from, Runnable signal) {
    if (!queues.isEmpty() && queues.blocks(ordered(from))) {
      queues.add(ordered(from), hasTurn -> signal);
    } else {
      signal.run();
    }
  }

  /** Runs {@code action} when all signals that have arrived from the node are delivered. */
  public void afterSignalsOf(NodeId node, Runnable action) {
    queues.afterAll(node, action);
  }

  /** Any publication of an older node may be from any of its processes. */
  private Source ordered(Source from) {
    return namesPublishers.test(from.node) ? from : new Source(from.node, 0);
  }

  private static @Nullable Decoded decodeIfLight(int encodedBytes, Decoding decoding) {
    if (encodedBytes >= SHORT_BYTES) {
      return measure(encodedBytes, decoding, bytes -> bytes <= LIGHT_BYTES);
    }
    try {
      return new Decoded.Message(decoding.run(), encodedBytes);
    } catch (CodecException e) {
      return new Decoded.Invalid(String.valueOf(e.getMessage()));
    }
  }

  private Decoded decodeHeavy(int encodedBytes, Decoding decoding) {
    long[] drawn = {0};
    try {
      Decoded result =
          measure(
              encodedBytes,
              decoding,
              bytes -> {
                growing.add(bytes - drawn[0]);
                drawn[0] = bytes;
                return bytes <= LIGHT_BYTES || budget.usedBytes() <= budget.adjustLimit();
              });
      if (result != null) {
        return result;
      }
      growing.onRefused();
      budget.warn(
          "refused a message with many objects:",
          () -> "the budget was full after %d kB of them".formatted(drawn[0] >> 10));
      return NO_ROOM;
    } finally {
      growing.release(drawn[0]);
    }
  }

  /** Null if {@code allows} has stopped it. */
  private static @Nullable Decoded measure(
      int encodedBytes, Decoding decoding, LongPredicate allows) {
    var meter = new DecodeMeter(allows);
    try {
      Object message = meter.measure(decoding);
      return meter.hasStopped()
          ? null
          : new Decoded.Message(message, Ints.saturatedCast(encodedBytes + meter.bytes()));
    } catch (CodecException e) {
      return meter.hasStopped() ? null : new Decoded.Invalid(String.valueOf(e.getMessage()));
    }
  }
}

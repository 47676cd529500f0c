package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;

/**
 * Chooses a node's incarnation: the start time, or one more than the last incarnation known to its
 * disk or a seed, whichever is larger. So it grows even if the clock was set back.
 */
public record Incarnations(String cluster, Keyring keyring, Clock clock) {

  private static final Logger LOG = Loggers.of(Incarnations.class);
  private static final int SEEDS_MAX = 8;

  /**
   * The chosen ID.
   *
   * @param answered the number of seeds that replied
   * @param refusedBy seeds with a different key or cluster name
   */
  public record Choice(NodeId id, int answered, List<InetSocketAddress> refusedBy) {

    /** Whether some seeds are reachable and all of those reject this node. */
    public boolean isRejected() {
      return answered == 0 && !refusedBy.isEmpty();
    }
  }

  /** Chooses the ID and saves it in {@code memory}. Waits up to {@code timeout} for the seeds. */
  public Choice choose(
      NodeName name, Optional<NodeMemory> memory, List<InetSocketAddress> seeds, Duration timeout) {
    long incarnation = Math.max(1, clock.millis());
    incarnation = Math.max(incarnation, memory.map(NodeMemory::incarnation).orElse(0L) + 1);
    var refusedBy = new ConcurrentLinkedQueue<InetSocketAddress>();
    int answered = 0;
    var replies =
        seeds.stream()
            .distinct()
            .limit(SEEDS_MAX)
            .map(seed -> query(name, seed, timeout, refusedBy))
            .toList();
    // Not earlier: to prepare the first query, a new JVM loads many classes.
    long deadline = System.nanoTime() + timeout.toNanos();
    for (var reply : replies) {
      try {
        if (reply.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)
                instanceof StreamMessage.ThisIs(var latest)
            && !latest.isEmpty()) {
          incarnation = Math.max(incarnation, latest.getFirst().id().incarnation() + 1);
        }
        answered++;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      } catch (ExecutionException | TimeoutException e) {
        LOG.debug("cannot get the last incarnation of {} from a seed: {}", name, e.toString());
      }
    }
    var id = new NodeId(name, incarnation);
    memory.ifPresent(disk -> disk.saveIncarnation(id));
    return new Choice(id, answered, List.copyOf(refusedBy));
  }

  private Future<StreamMessage> query(
      NodeName name,
      InetSocketAddress seed,
      Duration timeout,
      Collection<InetSocketAddress> refusedBy) {
    var client = new StreamClient(new Ciphers(() -> keyring, cluster));
    byte[] request = StreamCodec.encode(new StreamMessage.WhoIs(name));
    var reply =
        new FutureTask<>(
            () -> {
              try {
                return StreamCodec.decode(client.request(seed, request, timeout));
              } catch (StreamClient.Refused | MalformedGossip e) {
                refusedBy.add(seed);
                throw e;
              }
            });
    Thread.ofVirtual().name("incarnation@" + name).start(reply);
    return reply;
  }
}

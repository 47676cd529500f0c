package io.roster.net.membership.internal.udp;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import io.roster.net.membership.internal.crypto.Ciphers;
import io.roster.net.membership.internal.crypto.Keyring;
import io.roster.net.membership.internal.crypto.StreamClient;
import io.roster.net.membership.wire.MalformedGossip;
import io.roster.net.membership.wire.StreamCodec;
import io.roster.net.membership.wire.StreamMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Chooses a node's incarnation: the start time, if that is later than the last incarnation known to
 * its disk or the cluster.
 *
 * <p>If the clock is behind, the incarnation exceeds the last one by a random step. The disk may be
 * out of date, for example after a restore, so a fixed step could repeat an incarnation. The
 * voters' log would then confuse the commands and processes of two runs.
 */
public record Incarnations(String cluster, Keyring keyring, Clock clock) {

  private static final Logger LOG = Loggers.of(Incarnations.class);
  private static final int SEEDS_MAX = 8;

  /** About a minute, so that a correct clock soon overtakes the incarnation again. */
  private static final int STEP_MAX = 1 << 16;

  /**
   * The chosen ID.
   *
   * @param answered the number of seeds that replied
   * @param refusedBy seeds with a different key or cluster name
   * @param last the latest member with this name that another node knows
   */
  public record Choice(
      NodeId id, int answered, List<InetSocketAddress> refusedBy, Optional<Member> last) {

    /** Whether some seeds are reachable and all of those reject this node. */
    public boolean isRejected() {
      return answered == 0 && !refusedBy.isEmpty();
    }
  }

  /** The outcome of one question. */
  private record Reply(InetSocketAddress from, boolean isRefusal, Optional<StreamMessage> message) {
    Stream<Member> members() {
      return message.orElse(null) instanceof StreamMessage.ThisIs(var latest)
          ? latest.stream()
          : Stream.empty();
    }
  }

  /**
   * Chooses the ID and saves it in {@code memory}. Waits up to {@code timeout} for the seeds, and
   * for the first remembered address that knows the name.
   */
  public Choice choose(
      NodeName name, Optional<NodeMemory> memory, List<InetSocketAddress> seeds, Duration timeout) {
    long now = Math.max(1, clock.millis());
    var asked = seeds.stream().distinct().limit(SEEDS_MAX).toList();
    var remembered = memory.map(NodeMemory::addresses).orElse(List.of()).stream().limit(SEEDS_MAX);
    var all = Stream.concat(asked.stream(), remembered).distinct().toList();
    List<Reply> replies =
        ask(
            all,
            new StreamMessage.WhoIs(name),
            timeout,
            sofar ->
                sofar.stream().map(Reply::from).toList().containsAll(asked)
                    && sofar.stream().flatMap(Reply::members).findAny().isPresent());
    Optional<Member> last =
        replies.stream().flatMap(Reply::members).max(Comparator.comparing(Member::id));
    long known =
        Math.max(
            memory.map(NodeMemory::incarnation).orElse(0L),
            last.map(it -> it.id().incarnation()).orElse(0L));
    long later = known + 1 + ThreadLocalRandom.current().nextInt(STEP_MAX);
    var id = new NodeId(name, now > known ? now : Math.min(later, NodeId.INCARNATION_MAX));
    memory.ifPresent(disk -> disk.saveIncarnation(id));
    // Another cluster may have a remembered address by now, so only the seeds can reject.
    var ofSeeds = replies.stream().filter(it -> asked.contains(it.from)).toList();
    return new Choice(
        id,
        (int) ofSeeds.stream().filter(it -> it.message.isPresent()).count(),
        ofSeeds.stream().filter(Reply::isRefusal).map(Reply::from).toList(),
        last);
  }

  /** Whether a node with the member's name runs at its address. */
  public boolean answers(Member member, Duration timeout) {
    var probe = new StreamMessage.Probe(member.id(), member.id().name());
    return ask(List.of(member.gossipAddress()), probe, timeout, sofar -> false).stream()
        .anyMatch(it -> it.message.orElse(null) instanceof StreamMessage.Alive);
  }

  /** The addresses at which a node answers that has {@code id} as a member. */
  public List<InetSocketAddress> knowing(
      NodeId id, List<InetSocketAddress> nodes, Duration timeout) {
    return ask(nodes, new StreamMessage.WhoIs(id.name()), timeout, sofar -> false).stream()
        .filter(it -> it.members().anyMatch(member -> member.id().equals(id)))
        .map(Reply::from)
        .toList();
  }

  private List<Reply> ask(
      List<InetSocketAddress> nodes,
      StreamMessage question,
      Duration timeout,
      Predicate<List<Reply>> isEnough) {
    var arrivals = new LinkedBlockingQueue<Reply>();
    for (InetSocketAddress node : nodes) {
      var client = new StreamClient(new Ciphers(() -> keyring, cluster));
      byte[] request = StreamCodec.encode(question);
      Thread.ofVirtual()
          .name("incarnation")
          .start(() -> arrivals.add(request(client, node, request, timeout)));
    }
    // Not earlier: to prepare the first query, a new JVM loads many classes.
    long deadline = System.nanoTime() + timeout.toNanos();
    var replies = new ArrayList<Reply>();
    try {
      while (replies.size() < nodes.size() && !isEnough.test(replies)) {
        Reply reply = arrivals.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (reply == null) {
          break;
        }
        replies.add(reply);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return replies;
  }

  /** A node also hangs up if it stops, or if a new JVM is slow to encrypt its first question. */
  private static Reply request(
      StreamClient client, InetSocketAddress node, byte[] request, Duration timeout) {
    Reply first = requestOnce(client, node, request, timeout);
    return first.isRefusal() ? requestOnce(client, node, request, timeout) : first;
  }

  private static Reply requestOnce(
      StreamClient client, InetSocketAddress node, byte[] request, Duration timeout) {
    try {
      StreamMessage message = StreamCodec.decode(client.request(node, request, timeout));
      return new Reply(node, false, Optional.of(message));
    } catch (StreamClient.Refused | MalformedGossip e) {
      return new Reply(node, true, Optional.empty());
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot ask {} for the last incarnation: {}", node, e.toString());
      return new Reply(node, false, Optional.empty());
    }
  }
}

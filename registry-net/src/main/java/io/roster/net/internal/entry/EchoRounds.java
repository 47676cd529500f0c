package io.roster.net.internal.entry;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.core.machine.Part;
import io.roster.core.time.Timers;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.net.wire.EchoMessage;
import io.roster.net.wire.EchoMessage.Echo;
import io.roster.net.wire.EchoMessage.Probe;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.slf4j.Logger;

/**
 * Sends a probe on every lane to every peer, and waits for all echoes. By then, the peers have
 * received all that this node had sent, and it has received all that they had sent. Confined to the
 * part.
 */
final class EchoRounds {
  private static final Logger LOG = Loggers.of(EchoRounds.class);
  private static final RegistryWire<EchoMessage> WIRE = new RegistryWire<>(EchoMessage.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int ROUNDS_MAX = 1_024;

  private final NettyTransport links;
  private final Part part;
  private final LongFunction<CompletableFuture<Echo>> own;
  private final Map<Long, Round> rounds = new HashMap<>();
  private long lastRound;

  /** {@code missing} has each node once for each echo that it owes. */
  private record Round(
      Multiset<NodeId> missing,
      Map<NodeId, Echo> echoes,
      Timers.Scheduled timeout,
      CompletableFuture<Optional<Map<NodeId, Echo>>> result) {}

  /** {@code own} gives this node's echo for a round. */
  EchoRounds(NettyTransport links, Part part, LongFunction<CompletableFuture<Echo>> own) {
    this.links = links;
    this.part = part;
    this.own = own;
  }

  void listen(MessageDecoder decoder) {
    links.onEchoFrames(
        (from, frame) ->
            decoder.afterSignalsOf(from, () -> part.execute(() -> receive(from, frame))));
  }

  /**
   * Completes on the part with an echo of each peer and of this node. Empty if a peer does not
   * reply in time.
   */
  CompletableFuture<Optional<Map<NodeId, Echo>>> start() {
    Set<NodeId> peers = Set.copyOf(links.peers());
    if (rounds.size() >= ROUNDS_MAX) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    long id = ++lastRound;
    var timeout = part.after(TIMEOUT, () -> fail(id));
    var round =
        new Round(HashMultiset.create(), new HashMap<>(), timeout, new CompletableFuture<>());
    rounds.put(id, round);
    round.missing.add(links.self());
    for (NodeId peer : peers) {
      round.missing.add(peer, links.laneCount());
      for (int lane = 0; lane < links.laneCount(); lane++) {
        links.sendEcho(peer.name(), lane, WIRE.encode(new Probe(id, lane)));
      }
    }
    var unused = own.apply(id).thenAcceptAsync(echo -> onEcho(links.self(), echo), part);
    return round.result;
  }

  private void fail(long id) {
    Optional.ofNullable(rounds.remove(id)).ifPresent(it -> it.result.complete(Optional.empty()));
  }

  private void receive(NodeId from, ByteString frame) {
    try {
      switch (WIRE.decode(frame)) {
        case Probe(long round, int lane) -> {
          var unused =
              own.apply(round).thenAccept(it -> links.sendEcho(from.name(), lane, WIRE.encode(it)));
        }
        case Echo echo -> onEcho(from, echo);
      }
    } catch (WireException e) {
      LOG.debug("{}: dropped a frame from {}: {}", links.self(), from, e.getMessage());
    }
  }

  private void onEcho(NodeId from, Echo echo) {
    Round round = rounds.get(echo.round());
    if (round == null || !round.missing.remove(from)) {
      return;
    }
    // Only the publications up to the lowest serial have arrived on all lanes.
    round.echoes.merge(from, echo, (a, b) -> a.published() <= b.published() ? a : b);
    if (round.missing.isEmpty()) {
      rounds.remove(echo.round());
      var unused = round.timeout.cancel();
      round.result.complete(Optional.of(round.echoes));
    }
  }
}

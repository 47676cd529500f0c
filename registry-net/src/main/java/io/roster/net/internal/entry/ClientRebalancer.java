package io.roster.net.internal.entry;

import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import io.roster.core.identity.NodeId;
import io.roster.core.machine.Part;
import io.roster.core.server.CallFailure;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.EchoMessage.Echo;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Offers the clients of a crowded node another one, and tells a moving client when nothing is under
 * way that it could lose or overtake. Confined to the part {@code clients}.
 *
 * <p>Both need an {@linkplain EchoRounds echo} of every peer, so no client moves while a node is
 * silent.
 */
public final class ClientRebalancer {
  /** Longer than a usual move, so that the next counts include the last moves. */
  private static final Duration PERIOD = Duration.ofSeconds(5);

  /** Spreads the largest plan over two seconds. */
  private static final Duration OFFER_GAP = Duration.ofMillis(8);

  private static final Result NOT_SYNCED =
      new Result.Failure(new CallFailure.NotSent("the cluster is not steady"));

  /** What it needs of its node. No method may block. */
  public interface Node {
    boolean isReady();

    Optional<InetSocketAddress> addressOf(NodeId peer);

    /**
     * Completes when all publications and changes of names so far are on the links, with the serial
     * of the last publication before this call.
     */
    CompletableFuture<Long> flush();

    /** Completes when lookups show the changes that have arrived, or with false if they cannot. */
    CompletableFuture<Boolean> catchUp();

    /** The result tells whether a message for a worker has waited on this node since this call. */
    BooleanSupplier watchHeldMessages();
  }

  private final ClientAcceptor acceptor;
  private final Part part;
  private final NodeId self;
  private final Node node;
  private final EchoRounds rounds;

  /** Each lane of each peer asks for it. */
  private final Supplier<Boolean> isReady;

  private ClientRebalancer(ClientAcceptor acceptor, NettyTransport links, Node node) {
    this.acceptor = acceptor;
    this.node = node;
    part = acceptor.part;
    self = links.self();
    rounds = new EchoRounds(links, part, this::echo);
    isReady = Suppliers.memoizeWithExpiration(node::isReady, Duration.ofMillis(500));
  }

  public static void start(ClientAcceptor acceptor, NettyTransport links, Node node) {
    var rebalancer = new ClientRebalancer(acceptor, links, node);
    acceptor.rebalancer = rebalancer;
    rebalancer.rounds.listen(acceptor.decoder);
    var unused = acceptor.part.after(PERIOD, rebalancer::tick);
  }

  private void tick() {
    var unused = part.after(PERIOD, this::tick);
    // A node without clients to give away sends nothing.
    if (staying().size() > RebalancePlan.EXCESS_MIN && !willing().isEmpty()) {
      var unusedRound = rounds.start().thenAccept(echoes -> echoes.ifPresent(this::offer));
    }
  }

  private List<ClientConversation> staying() {
    return acceptor.conversations().filter(it -> !it.offers.hasLeft(part.nowNanos())).toList();
  }

  /** The clients that may get an offer, first those that have waited longest. */
  private List<ClientConversation> willing() {
    long now = part.nowNanos();
    return staying().stream()
        .filter(it -> it.offers.isDue(now))
        .sorted(Comparator.comparingLong(it -> it.offers.dueNanos() - now))
        .toList();
  }

  private CompletableFuture<Echo> echo(long round) {
    int clients = staying().size();
    boolean wantsClients = !acceptor.isLeaving() && isReady.get();
    return node.flush().thenApply(published -> new Echo(round, clients, wantsClients, published));
  }

  private void offer(Map<NodeId, Echo> echoes) {
    Map<NodeId, Echo> ready = Maps.filterValues(echoes, Echo::isReady);
    Echo own = ready.get(self);
    if (own == null) {
      return;
    }
    Map<NodeId, Integer> peers =
        Maps.transformValues(Maps.filterKeys(ready, it -> !it.equals(self)), Echo::clients);
    List<NodeId> targets =
        RebalancePlan.targets(own.clients(), peers, ThreadLocalRandom.current().nextDouble());
    List<ClientConversation> clients = willing();
    for (int i = 0; i < Math.min(targets.size(), clients.size()); i++) {
      ClientConversation client = clients.get(i);
      NodeId target = targets.get(i);
      client.offers.onOffer(part.nowNanos());
      var unused = part.after(OFFER_GAP.multipliedBy(i), () -> offer(client, target));
    }
  }

  private void offer(ClientConversation client, NodeId target) {
    node.addressOf(target)
        .ifPresent(it -> client.send(ClientAcceptor.announcement(new Result.Offer(target, it))));
  }

  /** Thread-safe. */
  void sync(ClientConversation client, Consumer<Result> reply) {
    part.execute(
        () -> {
          BooleanSupplier hasHeld = node.watchHeldMessages();
          var unused =
              rounds
                  .start()
                  .thenCompose(
                      echoes -> node.catchUp().thenApply(isDone -> echoes.filter(all -> isDone)))
                  .thenApplyAsync(
                      echoes ->
                          echoes
                              .filter(all -> isReadyIn(all) && !hasHeld.getAsBoolean())
                              .map(all -> synced(client, all))
                              .orElse(NOT_SYNCED),
                      part)
                  .thenAccept(reply);
        });
  }

  private boolean isReadyIn(Map<NodeId, Echo> echoes) {
    Echo own = echoes.get(self);
    return own != null && own.isReady();
  }

  private Result synced(ClientConversation client, Map<NodeId, Echo> echoes) {
    client.offers.onSynced(part.nowNanos());
    return new Result.Synced(Maps.transformValues(echoes, Echo::published));
  }
}

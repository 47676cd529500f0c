package io.roster.node.leases.internal.protocol;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.node.leases.internal.message.LeaseKey;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Takes the attempts of one wait to the host of its lease. */
final class WaitRoute implements NameWaits.Route {

  private final LeaseKey key;
  private final LeasePeers peers;
  private final LeaseRecords records;
  private final LeaseRouter router;

  /** The version of the lease at the start of the wait. */
  private long since = LeaseRouter.ALWAYS;

  WaitRoute(LeaseKey key, LeasePeers peers, LeaseRecords records, LeaseRouter router) {
    this.key = key;
    this.peers = peers;
    this.records = records;
    this.router = router;
  }

  @Override
  public void attempt(Acquire request, BooleanSupplier isWanted, Consumer<RegistryReply> reply) {
    if (since == LeaseRouter.ALWAYS) {
      since = records.live(key).map(it -> it.history.version()).orElse(since);
    }
    router.route(request, since, isWanted, reply);
  }

  @Override
  public boolean isKnownToLack(ProcessName name) {
    var hosted = records.live(key).filter(it -> it.promised.node().equals(peers.self));
    return hosted.filter(it -> !it.names.containsKey(name)).isPresent();
  }
}

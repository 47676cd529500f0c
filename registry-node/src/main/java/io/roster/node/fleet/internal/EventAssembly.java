package io.roster.node.fleet.internal;

import io.roster.core.identity.ProcessName;
import io.roster.core.signal.ExitReason;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.Inline;
import io.roster.node.fleet.internal.activation.Ending;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.cluster.FrameReceiver;
import io.roster.node.fleet.internal.host.cluster.MemberWatch;
import io.roster.node.fleet.internal.host.cluster.ShardDrain;
import io.roster.node.fleet.internal.host.cluster.StandingWatch;
import io.roster.node.fleet.internal.host.cluster.StorePeers;
import io.roster.node.fleet.internal.host.cluster.TrafficReceiver;
import io.roster.node.fleet.internal.memory.MemoryStore;
import io.roster.node.fleet.internal.side.SeedSearch;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.NameEvent;
import io.roster.node.quorum.internal.Majority;

/** Creates the parts that take the events of the cluster, and subscribes them. */
final class EventAssembly {

  private static final ExitReason NAME_TAKEN =
      new ExitReason.Shutdown("another process has its name");

  final StorePeers peers;
  final StandingWatch standing;
  final ShardDrain drain;
  final TrafficReceiver traffic;
  private final MemberWatch members;
  private final FrameReceiver frames;
  private final ShardAssembly base;
  private final DeliveryAssembly delivery;
  private final FleetPorts ports;
  private final ShardLoop loop;

  EventAssembly(ShardAssembly base, DeliveryAssembly delivery) {
    this.base = base;
    this.delivery = delivery;
    ports = base.ports;
    loop = base.loop;
    var membership = ports.membership();
    members = new MemberWatch(membership, base.node, loop, base.names, base.running);
    // The host of the memory store looks for the seeds itself.
    var seeds = new SeedSearch(base.memory.isEmpty() && base.options.hasSeeds(), loop.nowNanos());
    peers =
        new StorePeers(
            base.identity, base.links, base.freeze, members, base.side, membership, seeds);
    standing = new StandingWatch(base.side, membership, loop);
    drain =
        new ShardDrain(
            base.shards,
            base.node,
            loop,
            members,
            base.running,
            base.store,
            delivery.jobs,
            base.options.drainTimeout());
    traffic =
        new TrafficReceiver(
            base.side,
            base.node,
            base.partitions::onMessage,
            base.guestLane,
            loop,
            delivery.envelopes,
            base.names,
            delivery.starts,
            delivery.addresses,
            base.freeze,
            delivery.alarms::onDue);
    frames =
        new FrameReceiver(
            traffic,
            peers,
            base.probes,
            base.failures,
            base.conversion::onConverting,
            base.running::onFrameRefused);
  }

  void start() {
    ports.transport().onFrames(Feature.FLEET, frames::onFrame);
    ports.transport().onLinks(Transport.LinkListener.of(peers::onLinkUp, peers::onLinkDown));
    ports.transport().onLinks(Transport.LinkListener.of(_ -> {}, base.partitions::onLinkDown));
    ports.transport().onLinks(Transport.LinkListener.of(_ -> {}, base.guestLane::onLinkDown));
    ports.publications().listen(delivery.topics::onPublished);
    base.store.start();
    if (base.memory.isPresent()) {
      var _ = Majority.of(base.system).onChange(() -> loop.execute(() -> {}));
    }
    ports.membership().subscribe(event -> loop.execute(() -> members.onMember(event.member())));
    base.memory.ifPresent(
        store -> ports.membership().subscribe(it -> onMember(store, it.member())));
    var sick = SickNodes.of(base.system);
    sick.onChange(() -> loop.execute(() -> base.node.onAside(sick.aside())));
    ports.beforeMonitors().subscribe(members::beforeMonitors);
    var _ = ports.names().watchAll((NameEvent.Listener & Inline) this::onName);
    loop.execute(
        () -> {
          members.onMember(ports.membership().self());
          base.node.onAside(sick.aside());
          base.announceTypes();
        });
  }

  private static void onMember(MemoryStore store, Member member) {
    if (member.state() == MemberState.LEFT) {
      store.census.eras.onLeft(member.id());
    }
  }

  /** Runs on the thread of the names. */
  private void onName(NameEvent event) {
    ProcessName name = event.name();
    if (event instanceof NameEvent.Unregistered) {
      return;
    }
    base.failures.onRunning(name);
    delivery
        .addresses
        .activationOf(name)
        .filter(_ -> delivery.addresses.otherOwner(name).isPresent())
        .ifPresent(activation -> activation.requestStop(Ending.of(NAME_TAKEN)));
  }
}

package io.roster.node.internal;

import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.entry.ClientAcceptor;
import io.roster.net.membership.internal.udp.GossipMembership;
import io.roster.net.transport.internal.netty.NettyTransport;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.http.internal.HttpPort;
import io.roster.node.internal.arbiter.Arbiter;
import io.roster.node.log.internal.LogHealth;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.names.GlobalNames;
import io.roster.node.quorum.internal.QuorumHealth;
import io.roster.node.raftregistry.internal.LogVersion;
import io.roster.node.raftregistry.internal.handover.Handover;
import io.roster.node.toolbox.Toolbox;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The running components of a node.
 *
 * @param nameLoss completes when gossip finds another node with this node's name
 */
public record NodeParts(
    ProcessSystem system,
    GossipMembership membership,
    CompletableFuture<NameLoss> nameLoss,
    NettyTransport transport,
    Arbiter arbiter,
    NodeServices services,
    ClientAcceptor clients,
    Optional<HttpPort> http) {

  public GlobalNames names() {
    return services.names();
  }

  public Toolbox toolbox() {
    return services.toolbox();
  }

  public NodeFleet fleet() {
    return services.fleet();
  }

  public boolean hasDatabase() {
    return services.ports().storage().database().isPresent();
  }

  public SickNodes sickNodes() {
    return SickNodes.of(system);
  }

  /** Empty without voters. */
  public Optional<LogHealth> log() {
    return logOf(system);
  }

  public Optional<LogStatus> logStatus() {
    return services.handover().logStatus();
  }

  public Optional<LogVersion> logVersion() {
    return services.handover().logVersion();
  }

  public static Optional<LogHealth> logOf(ProcessSystem system) {
    return Handover.of(system).logStatus().map(LogHealth::of);
  }

  public QuorumHealth quorum() {
    return QuorumHealth.of(services.quorum());
  }
}

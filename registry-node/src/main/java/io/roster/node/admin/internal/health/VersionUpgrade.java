package io.roster.node.admin.internal.health;

import io.roster.net.membership.Member;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView;
import io.roster.node.internal.NodeParts;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.raftregistry.internal.LogVersion;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import java.util.List;
import java.util.concurrent.ExecutionException;

/** The cluster's version for operators, and the last step of an upgrade of the voters' log. */
public record VersionUpgrade(NodeParts parts) {

  /** Whether the voters' log has an older version than this node. */
  private boolean isPending() {
    return parts.logVersion().filter(it -> it.current() < ClusterFeature.NEWEST).isPresent();
  }

  /**
   * With voters, the cluster has the version of their log, and otherwise that of its oldest node.
   */
  public NodeView.Check examine() {
    List<Member> up = parts.membership().members().stream().filter(Member::isUp).toList();
    int oldest =
        up.stream().mapToInt(VersionUpgrade::versionOf).min().orElse(ClusterFeature.NEWEST);
    int version = parts.logVersion().map(LogVersion::current).orElse(oldest);
    List<String> refused =
        up.stream()
            .filter(it -> versionOf(it) < parts.transport().oldestProtocol())
            .map(it -> it.id().name().value())
            .toList();
    String detail = (isPending() ? "the voters' log" : "the cluster") + " has version " + version;
    if (!refused.isEmpty()) {
      detail = "the older nodes " + refused + " are refused; start the newer Roster on them";
    } else if (oldest < ClusterFeature.NEWEST) {
      detail += ", and some nodes are not upgraded yet";
    } else if (isPending() && awaitsVoter()) {
      detail += ", and keeps it while a voter is missing";
    } else if (isPending()) {
      detail =
          Doctor.WARNING
              + detail
              + ", so it can be rolled back; run 'roster finish-upgrade' once all nodes are upgraded and you need no rollback";
    }
    return new NodeView.Check("version", refused.isEmpty(), detail);
  }

  /** A new cluster also does, and needs no operator afterwards. */
  private boolean awaitsVoter() {
    return parts.logStatus().orElseThrow().voters().stream()
        .anyMatch(it -> it.role() != LogStatus.Role.VOTING);
  }

  private static int versionOf(Member member) {
    return member.metadata().protocols().newest();
  }

  /**
   * Commits this node's version to the log, if there is one and it lacks that version.
   *
   * @param gone the names of dead members that will not return
   * @throws IllegalStateException if a node is older, a voter is missing, or the voters fail
   */
  public void finish(List<String> gone) throws InterruptedException, ExecutionException {
    List<Member> members = parts.membership().members();
    if (parts.logVersion().isEmpty()) {
      LogVersion.olderMembers(members, gone).ifPresent(VersionUpgrade::refuse);
    } else if (isPending()) {
      LogVersion.obstacle(parts.logStatus().orElseThrow(), members, gone)
          .ifPresent(VersionUpgrade::refuse);
      switch (parts.logVersion().orElseThrow().raise().get()) {
        case RegistryDecision.Refused(String cause) -> refuse(cause);
        case RegistryDecision.Unknown(String cause) ->
            refuse(cause + ". The upgrade may still take effect, so do not roll back; try again");
        default -> {}
      }
    }
  }

  private static void refuse(String reason) {
    throw new IllegalStateException(reason);
  }
}

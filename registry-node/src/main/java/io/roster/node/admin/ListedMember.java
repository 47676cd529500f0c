package io.roster.node.admin;

import io.roster.core.identity.NodeId;
import io.roster.node.admin.NodeView.MemberRow;
import io.roster.node.admin.NodeView.Members;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.admin.internal.list.ListPage;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.common.internal.SourceCommit;
import io.roster.node.log.internal.LogHealth;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A row of {@code GET /members}: a {@link MemberRow}, which cannot gain a component, and its {@link
 * SourceCommit}. The components are JSON keys.
 */
record ListedMember(
    String name,
    long incarnation,
    String state,
    long version,
    long roundTripMicros,
    String gossip,
    String link,
    boolean linked,
    String arbiter,
    boolean inArbiter,
    boolean arbiterReady,
    boolean leaving,
    int weight,
    List<String> roles,
    int protocolOldest,
    int protocolNewest,
    String commit,
    String commitDate) {

  static ListPage<ListedMember> page(
      Members all,
      Map<NodeId, SourceCommit> peerCommits,
      Optional<LogHealth> log,
      AdminRoutes.Request request) {
    var commits = new HashMap<String, SourceCommit>();
    peerCommits.forEach((peer, it) -> commits.put(id(peer.name().value(), peer.incarnation()), it));
    commits.put(id(all.node(), all.incarnation()), SourceCommit.OWN);
    return new ListPager<>(ListedMember.class, ListedMember::name, ListedMember::key)
        .answer(request, all.members().stream().map(row -> of(row, commits)))
        .inside(
            rows -> {
              var body = AdminGson.COMPACT.toJsonTree(all).getAsJsonObject();
              body.add("members", AdminGson.COMPACT.toJsonTree(rows));
              log.ifPresent(it -> body.add("log", AdminGson.COMPACT.toJsonTree(it)));
              return body;
            });
  }

  private static ListedMember of(MemberRow row, Map<String, SourceCommit> commits) {
    var commit = commits.getOrDefault(id(row.name(), row.incarnation()), SourceCommit.UNKNOWN);
    return new ListedMember(
        row.name(),
        row.incarnation(),
        row.state(),
        row.version(),
        row.roundTripMicros(),
        row.gossip(),
        row.link(),
        row.linked(),
        row.arbiter(),
        row.inArbiter(),
        row.arbiterReady(),
        row.leaving(),
        row.weight(),
        row.roles(),
        row.protocolOldest(),
        row.protocolNewest(),
        commit.hash(),
        commit.date());
  }

  /** Hazelcast may still list an earlier incarnation of a member. */
  private String key() {
    return state.equals(MemberRow.UNKNOWN) ? id(name, incarnation) : name;
  }

  private static String id(String name, long incarnation) {
    return name + "#" + incarnation;
  }
}

package io.roster.node.admin;

import com.google.gson.JsonObject;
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
import java.util.stream.Stream;

/**
 * The rows of {@code GET /members}: a {@link MemberRow}, which cannot gain a component, and its
 * {@link SourceCommit}.
 */
final class ListedMembers {

  private static final List<String> COLUMNS =
      Stream.concat(
              ListPager.columnsOf(MemberRow.class).stream(), Stream.of("commit", "commitDate"))
          .toList();

  private ListedMembers() {}

  static ListPage<JsonObject> page(
      Members all,
      Map<NodeId, SourceCommit> peerCommits,
      Optional<LogHealth> log,
      AdminRoutes.Request request) {
    var commits = new HashMap<String, SourceCommit>();
    peerCommits.forEach((peer, it) -> commits.put(id(peer.name().value(), peer.incarnation()), it));
    commits.put(id(all.node(), all.incarnation()), SourceCommit.OWN);
    return new ListPager<>(COLUMNS, ListedMembers::name, ListedMembers::key)
        .answer(request, all.members().stream().map(row -> of(row, commits)))
        .inside(
            rows -> {
              var body = AdminGson.COMPACT.toJsonTree(all).getAsJsonObject();
              body.add("members", AdminGson.COMPACT.toJsonTree(rows));
              log.ifPresent(it -> body.add("log", AdminGson.COMPACT.toJsonTree(it)));
              return body;
            });
  }

  private static JsonObject of(MemberRow row, Map<String, SourceCommit> commits) {
    var commit = commits.getOrDefault(id(row.name(), row.incarnation()), SourceCommit.UNKNOWN);
    var json = AdminGson.COMPACT.toJsonTree(row).getAsJsonObject();
    json.addProperty("commit", commit.hash());
    json.addProperty("commitDate", commit.date());
    return json;
  }

  private static String name(JsonObject row) {
    return row.get("name").getAsString();
  }

  /** Hazelcast may still list an earlier incarnation of a member. */
  private static String key(JsonObject row) {
    boolean isUnknown = row.get("state").getAsString().equals(MemberRow.UNKNOWN);
    return isUnknown ? id(name(row), row.get("incarnation").getAsLong()) : name(row);
  }

  private static String id(String name, long incarnation) {
    return name + "#" + incarnation;
  }
}

package io.roster.node.admin.internal.workers;

import com.google.gson.JsonParser;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.Json;
import io.roster.node.admin.picture.ClusterPicture;
import io.roster.node.admin.picture.PeerChannel;
import io.roster.node.common.internal.meters.NotableIds;
import io.roster.node.internal.NodeParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * The history and the notable ids of a worker type. Nodes push their numbers to each other, but ids
 * and errors are fetched only for a reader. Thread-safe.
 */
public record WorkerTypeRoutes(NodeParts parts, ClusterPicture picture, PeerChannel peers) {

  /** The ids that one node knows of. */
  public static final String IDS_PATH = "/worker-types/{type}/ids";

  public static final Duration IDS_TIMEOUT = Duration.ofSeconds(2);

  private static final int IDS_MAX = 10;

  /** More than are shown, because the failed calls to one id are spread over the nodes. */
  private static final int NODE_IDS_MAX = 30;

  /**
   * One type. The components are JSON keys.
   *
   * @param silentNodes those whose ids are missing
   */
  private record Details(
      String type,
      List<?> points,
      List<NotableIds.Busy> busiest,
      List<NotableIds.Failing> failing,
      List<String> silentNodes) {}

  public void install(AdminRoutes routes) {
    routes.get("/worker-types/{type}", request -> details(request.segment("type")));
    routes.get(IDS_PATH, request -> ownIds(request.segment("type")));
  }

  private Object details(String type) {
    Optional<List<?>> points = picture.pointsOf(type);
    if (points.isEmpty()) {
      return Answer.notFound("expected a worker type of this cluster, got: " + type);
    }
    var replies = new TreeMap<String, CompletableFuture<Optional<NotableIds>>>();
    for (Member member : parts.membership().members()) {
      NodeName node = member.id().name();
      if (member.isUp() && !node.equals(parts.system().node().name())) {
        replies.put(
            node.value(),
            CompletableFuture.supplyAsync(() -> idsOf(node, type), Thread::startVirtualThread));
      }
    }
    var known = new ArrayList<>(List.of(ownIds(type)));
    var silent = new ArrayList<String>();
    replies.forEach(
        (node, reply) -> reply.join().ifPresentOrElse(known::add, () -> silent.add(node)));
    var ids = NotableIds.merge(known, IDS_MAX);
    return new Details(type, points.get(), ids.busiest(), ids.failing(), silent);
  }

  private NotableIds ownIds(String type) {
    return parts.services().meters().notableIds(type, NODE_IDS_MAX);
  }

  private Optional<NotableIds> idsOf(NodeName node, String type) {
    return peers
        .ask(node, "GET " + IDS_PATH, Map.of("type", type), IDS_TIMEOUT)
        .filter(reply -> reply.status() == 200)
        .map(reply -> Json.read(JsonParser.parseString(reply.json()), NotableIds.class));
  }
}

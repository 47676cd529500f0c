package io.roster.node.admin;

import com.google.gson.JsonParser;
import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.workers.ExportRoutes;
import io.roster.node.admin.internal.workers.WorkerTypeRoutes;
import io.roster.node.admin.picture.AdminFrame.Ask;
import io.roster.node.admin.picture.AdminFrame.Reply;
import io.roster.node.admin.picture.PeerChannel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Offers a few routes of every node under {@code /nodes/{node}}, because a browser may reach only
 * one admin port. Thread-safe after {@link #install}.
 */
final class PeerRoutes {

  private static final Logger LOG = Loggers.of(PeerRoutes.class);

  /** The routes that other nodes may use, and how long they wait for them. */
  private static final Map<String, Duration> SHARED =
      Map.of(
          "POST /drain",
          Duration.ofMinutes(3),
          "POST /undrain",
          Duration.ofSeconds(10),
          "GET /names/{name}/process",
          Duration.ofSeconds(3),
          "GET " + WorkerTypeRoutes.IDS_PATH,
          WorkerTypeRoutes.IDS_TIMEOUT,
          "POST " + ExportRoutes.APPLY_PATH,
          ExportRoutes.APPLY_TIMEOUT);

  private final NodeName self;
  private final PeerChannel peers;
  private final Map<String, AdminRoutes.Handler> handlers = new HashMap<>();

  PeerRoutes(NodeName self, PeerChannel peers) {
    this.self = self;
    this.peers = peers;
  }

  /** Answers a question that has no route on the admin port. */
  void offer(String question, AdminRoutes.Handler handler) {
    handlers.put(question, handler);
  }

  void install(RouteTable routes) {
    for (var entry : routes.entries()) {
      var route = entry.method() + " " + entry.path();
      var timeout = SHARED.get(route);
      if (timeout != null) {
        handlers.put(route, entry.handler());
        routes.add(
            entry.method(),
            "/nodes/{node}" + entry.path(),
            request -> {
              var node = new NodeName(request.segment("node"));
              return node.equals(self)
                  ? entry.handler().answer(request)
                  : forward(node, route, request, timeout);
            });
      }
    }
  }

  private Answer forward(NodeName node, String route, Request request, Duration timeout) {
    return peers
        .ask(node, route, request.segments(), timeout)
        .map(reply -> new Answer(reply.status(), JsonParser.parseString(reply.json())))
        .orElseGet(() -> Answer.conflict("expected a reply from node " + node + ", got: none"));
  }

  Reply answer(Ask ask) {
    var answer = run(ask);
    return new Reply(ask.id(), answer.status(), Json.line(answer.body()));
  }

  private Answer run(Ask ask) {
    var handler = handlers.get(ask.route());
    if (handler == null) {
      return Answer.notFound("node " + self + " does not offer " + ask.route());
    }
    try {
      var result = handler.answer(new Request(ask.segments(), Map.of(), ""));
      return result instanceof Answer answer ? answer : new Answer(200, result);
    } catch (IllegalArgumentException e) {
      return new Answer(400, Map.of("error", String.valueOf(e.getMessage())));
    } catch (Exception e) {
      LOG.warn("admin request {} of another node failed", ask.route(), e);
      return new Answer(500, Map.of("error", "the request failed; see the log of node " + self));
    }
  }
}

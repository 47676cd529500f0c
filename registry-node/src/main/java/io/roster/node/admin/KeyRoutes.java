package io.roster.node.admin;

import io.roster.net.membership.internal.crypto.GossipKey;
import io.roster.net.membership.internal.crypto.KeyRotation;
import io.roster.net.membership.internal.crypto.KeyRotation.Risk;
import io.roster.net.membership.internal.crypto.KeyTable;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.list.ListPager;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** HTTP routes that list and rotate the gossip keys. */
record KeyRoutes(KeyRotation rotation) {

  void install(AdminRoutes routes) {
    routes.get("/keys", this::list);
    routes.post("/keys", this::installKey);
    routes.post(
        "/keys/{id}/use", request -> answer(rotation.use(id(request), acceptedRisks(request))));
    routes.post(
        "/keys/{id}/remove",
        request -> answer(rotation.remove(id(request), acceptedRisks(request))));
  }

  private Object list(Request request) {
    KeyListing all = listing("", rotation.list());
    return new ListPager<>(KeyListing.NodeKeys.class, KeyListing.NodeKeys::node)
        .answer(request, all.nodes().stream())
        .inside(rows -> new KeyListing(all.key(), all.agreed(), rows, all.away()));
  }

  /** If the body is empty, the node generates the key, so it is never sent over HTTP. */
  private Object installKey(Request request) {
    var given = request.body().strip();
    return answer(
        rotation.install(given.isEmpty() ? GossipKey.generate() : GossipKey.parse(given)));
  }

  private static Set<Risk> acceptedRisks(Request request) {
    var acceptedRisks = EnumSet.noneOf(Risk.class);
    for (var what : Risk.values()) {
      var flag = "even-if-" + what.name().toLowerCase(Locale.ROOT).replace('_', '-');
      if (Boolean.parseBoolean(request.optional(flag, "false"))) {
        acceptedRisks.add(what);
      }
    }
    return acceptedRisks;
  }

  private static int id(Request request) {
    return GossipKey.parseId(request.segment("id"));
  }

  private static Object answer(KeyRotation.Outcome outcome) {
    return switch (outcome) {
      case KeyRotation.Done(int key, KeyTable table) -> listing(GossipKey.text(key), table);
      case KeyRotation.Refused(String reason) -> Answer.conflict(reason);
    };
  }

  private static KeyListing listing(String key, KeyTable table) {
    return new KeyListing(
        key,
        table.agreed(),
        table.rows().stream()
            .map(
                row ->
                    new KeyListing.NodeKeys(
                        row.node().toString(),
                        row.keys().stream().map(GossipKey::text).toList(),
                        row.kept(),
                        row.problem()))
            .toList(),
        table.away().stream().map(Object::toString).toList());
  }
}

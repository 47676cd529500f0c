package io.roster.node.admin.internal.registry;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterators;
import io.roster.core.identity.NodeId;
import io.roster.core.internal.log.Loggers;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.LeaseSummary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;

/** HTTP routes that list and end the leases of clients. */
public record LeaseAdminRoutes(RegistryService registry) {
  private static final Logger LOG = Loggers.of(LeaseAdminRoutes.class);

  /** The thread of the leases copies the names of so many at a time, between its renewals. */
  private static final int BATCH = 128;

  private static final int ALL_NAMES = Integer.MAX_VALUE;
  private static final int TIMEOUT_SECONDS = 8;

  public void install(AdminRoutes routes) {
    routes.get("/leases", this::list);
    routes.get("/leases/{key}", withLease(lease -> rows(List.of(lease), ALL_NAMES).getFirst()));
    routes.post("/leases/{key}/end", withLease(this::end));
  }

  private Object list(Request request) {
    var query = ListQuery.of(request);
    var batches = Iterators.partition(registry.leases().after(query.after()), BATCH);
    var rows = Iterators.concat(Iterators.transform(batches, it -> rows(it, ALL_NAMES).iterator()));
    // The status page reads only one page, so the search has no time limit.
    return new ListPager<>(ListedLease.class, ListedLease::holder, ListedLease::key)
        .search(query, rows, ListQuery.NO_LIMIT, () -> 0);
  }

  List<ListedLease> rows(List<LeaseSummary> leases, int namesMax) {
    var names =
        registry
            .namesOf(leases.stream().map(LeaseSummary::key).toList())
            .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .join();
    NodeId self = registry.leases().self();
    long now = System.currentTimeMillis();
    return leases.stream()
        .map(it -> ListedLease.of(it, names.getOrDefault(it.key(), List.of()), namesMax, now, self))
        .toList();
  }

  private AdminRoutes.Handler withLease(Function<LeaseSummary, Object> action) {
    return request -> {
      String key = request.segment("key");
      // The error does not quote the text, which may be the secret id.
      checkArgument(
          key.matches("[0-9a-f]{16}"),
          "expected a key of 16 hexadecimal digits from 'roster leases', got: other text");
      return registry
          .leases()
          .find(key)
          .map(action)
          .orElseGet(() -> Answer.notFound("no such lease: " + key));
    };
  }

  private Object end(LeaseSummary lease) {
    var late = new Failed(Problem.UNKNOWN, "no reply in time");
    var reply =
        registry.evict(lease.key()).completeOnTimeout(late, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (reply.join() instanceof Failed(Problem problem, String detail, _)) {
      return Answer.conflict(
          (problem == Problem.UNKNOWN ? "the lease may have ended: " : "cannot end the lease: ")
              + detail);
    }
    LOG.info("an operator ended the lease {} ({})", lease.key().shown(), lease.origin().holder());
    return Map.of("ended", lease.key().shown());
  }
}

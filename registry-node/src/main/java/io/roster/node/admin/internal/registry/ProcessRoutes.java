package io.roster.node.admin.internal.registry;

import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.time.Ticker;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.NodeView.ProcessRow;
import io.roster.node.admin.internal.health.LiveView;
import io.roster.node.admin.internal.list.ListBatches;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.names.claim.Claim;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** HTTP routes that list the global names and a node's processes. Both can be millions. */
public record ProcessRoutes(LiveView view) {

  /** The names thread finds the names of so many processes at a time. */
  private static final int BATCH_MAX = 1_024;

  /** Each costs a walk of its stack. */
  private static final int ZOMBIES_MAX = 20;

  public static final String ZOMBIES = "/processes/zombies";

  /** {@code shown} has the first few of {@code count}. The components are JSON keys. */
  public record ZombieList(int count, List<ListedZombie> shown) {}

  /** {@code kind} is {@code process}, {@code leader} or {@code lock}. */
  public record ListedZombie(String kind, long ageMs, String description, List<String> stack) {}

  public void install(AdminRoutes routes) {
    routes.get("/names", this::names);
    routes.get("/names/{name}", this::name);
    routes.get("/processes", this::processes);
    routes.get(ZOMBIES, _ -> zombies());
  }

  private ZombieList zombies() {
    ZombieWatch zombies = ProcessRuntime.of(view.parts().system()).zombies;
    List<ListedZombie> shown =
        zombies.list(ZOMBIES_MAX).stream()
            .map(it -> new ListedZombie(it.kind().label(), it.millis(), it.describe(), it.frames()))
            .toList();
    return new ZombieList(Math.max(shown.size(), zombies.count()), shown);
  }

  private Object names(Request request) {
    var query = ListQuery.of(request);
    Iterator<Claim> claims =
        query.prefix().startsWith(Claim.LOCK_PREFIX)
            ? Collections.emptyIterator()
            : view.parts().services().replica().claims(query.prefix(), query.after());
    Iterator<ListedName> rows = Iterators.transform(claims, this::row);
    return new ListPager<>(ListedName.class, ListedName::name)
        .answerSorted(request, Iterators.filter(rows, row -> row.contains(query.text())));
  }

  private Object name(Request request) {
    var name = new ProcessName(request.segment("name"));
    Optional<Claim> claim = view.parts().services().registry().directory().claim(name);
    return claim.isPresent() ? row(claim.get()) : Answer.notFound("no such name: " + name);
  }

  private ListedName row(Claim claim) {
    return ListedName.of(claim, view.parts().services().registry().leases());
  }

  private Object processes(Request request) {
    if (request.number("limit", 1) == 0) {
      return List.of(); // the other lists refuse this limit
    }
    var query = ListQuery.of(request);
    var pids =
        new ListBatches<>(this::pidsAfter, Pid::toString, BATCH_MAX)
            .after(query.after(), query.limit());
    var batches = Iterators.partition(pids, Math.min(query.limit() + 1, BATCH_MAX));
    var rows = Iterators.concat(Iterators.transform(batches, it -> view.processes(it).iterator()));
    return new ListPager<>(ProcessRow.class, ProcessRow::name, ProcessRow::pid)
        .search(query, rows, ListQuery.NO_LIMIT, Ticker.SYSTEM);
  }

  private List<Pid> pidsAfter(String after, int count) {
    long serial = ListQuery.pidOf(after).map(Pid::serial).orElse(0L);
    return ProcessRuntime.of(view.parts().system()).processesAfter(serial, count);
  }
}

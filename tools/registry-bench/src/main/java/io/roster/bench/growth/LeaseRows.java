package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthCluster.escape;
import static io.roster.bench.growth.GrowthTrial.PATIENCE;
import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.awaitEach;
import static io.roster.bench.growth.GrowthTrial.each;
import static io.roster.bench.growth.GrowthTrial.expect;
import static io.roster.bench.growth.GrowthTrial.expectA;
import static io.roster.bench.growth.NameRows.linesWith;

import io.roster.bench.Harness;
import io.roster.net.client.Announcement;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.net.client.RosterClient;
import io.roster.node.locks.LockResult;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Leases, locks and elections. */
final class LeaseRows {
  private static final Duration TTL = Duration.ofMinutes(1);

  private LeaseRows() {}

  static void addTo(GrowthTable table) {
    table.section("one lease", 300);
    table.row("client fills, closes", t -> fill(t, t.client));
    table.row("node fills, closes", t -> fill(t, t.b));

    table.section("one lease", 100);
    table.row(
        "register, unregister",
        t -> {
          Lease lease = t.keep(t.client.lease(TTL));
          each(t.names, name -> expect(true, lease.register(name, t.metadata())));
          each(t.shuffled(t.names), lease::unregister);
        });
    table.row(
        "lock, unlock",
        t -> {
          Lease lease = t.keep(t.client.lease(TTL));
          each(t.names, name -> lease.lock(name, PATIENCE).orElseThrow());
          each(t.shuffled(t.names), lease::unlock);
        });
    table.row(
        "HTTP fills, closes",
        t -> {
          String[] lease = httpLease(t);
          each(t.names, name -> t.cluster.http("PUT", "names/" + escape(name), "", lease));
          expect(t.size, t.a.names(t.prefix).size());
          t.cluster.http("DELETE", "lease", "", lease);
          t.awaitNoNames();
        });

    table.section("leases", 100);
    table.row(
        "client announces, closes",
        t -> {
          var announced =
              t.names.stream().map(name -> t.client.announce(name, t.metadata(), TTL)).toList();
          each(announced, it -> expect(true, it.awaitRegistered(PATIENCE)));
          each(t.shuffled(announced), Announcement::close);
          t.awaitNoNames();
        });
    table.row(
        "HTTP opens, locks, renews, closes",
        t -> {
          var leases = new ConcurrentLinkedQueue<String[]>();
          each(
              t.names,
              name -> {
                String[] lease = httpLease(t);
                expect(
                    true,
                    t.cluster.http("PUT", "locks/" + escape(name), "", lease).has("fencingToken"));
                leases.add(lease);
              });
          each(
              t.shuffled(leases),
              lease -> {
                t.cluster.http("PUT", "lease", "", lease);
                t.cluster.http("DELETE", "lease", "", lease);
              });
        });

    table.section("leases", 20);
    table.row(
        "clients connect, register, close",
        t -> {
          var clients = new ConcurrentLinkedQueue<RosterClient>();
          for (String name : t.names) {
            RosterClient client = t.cluster.connect();
            clients.add(client);
            expect(true, client.lease(TTL).register(name, t.metadata()));
          }
          each(t.shuffled(clients), RosterClient::close);
          t.awaitNoNames();
        });

    table.section(
        "held leases",
        200,
        t -> {
          var leases = new ConcurrentLinkedQueue<Lease>();
          t.keep(() -> each(List.copyOf(leases), Lease::close));
          each(
              t.names,
              name -> {
                Lease lease = t.client.lease(TTL);
                leases.add(lease);
                lease.lock(name, PATIENCE).orElseThrow();
              });
          await(() -> t.a.locks().list().size() == t.size);
        });
    table.row(
        "pages of /leases", t -> expect(t.size, t.cluster.adminRows("/leases", t.given().prefix)));
    table.row(
        "pages of /locks", t -> expect(t.size, t.cluster.adminRows("/locks", t.given().prefix)));
    table.row("node lists locks", t -> expect(t.size, t.a.locks().list().size()));
    table.row(
        "roster locks",
        t -> expect(t.size, linesWith(t.given().prefix, t.cluster.command("locks"))));
    table.row(
        "roster lock",
        t ->
            GrowthCluster.run(
                List.of("lock", "--connect=" + t.cluster.linkAddress(), t.names.getFirst()),
                List.of("--", "true")));

    table.section("locks", 100);
    table.row(
        "node takes all, releases",
        t -> {
          var taken = new CountDownLatch(t.size);
          Harness.runThreads(
              t.size,
              i ->
                  expectA(
                      LockResult.Acquired.class,
                      t.a
                          .locks()
                          .withLock(
                              t.names.get(i),
                              PATIENCE,
                              _ -> {
                                taken.countDown();
                                taken.await();
                                return true;
                              })));
        });

    table.section("locks", 30);
    table.row(
        "nodes take turns at one",
        t -> {
          var tokens = new ConcurrentLinkedQueue<Long>();
          Harness.runThreads(
              t.size,
              i ->
                  t.cluster
                      .nodes
                      .get(i % 3)
                      .locks()
                      .withLock(t.prefix, PATIENCE, lock -> tokens.add(lock.token())));
          expectRising(t, tokens);
        });
    table.row(
        "leases take turns at one",
        t -> {
          var tokens = new ConcurrentLinkedQueue<Long>();
          Harness.runThreads(
              t.size,
              _ -> {
                try (Lease lease = t.client.lease(TTL)) {
                  tokens.add(lease.lock(t.prefix, PATIENCE).orElseThrow());
                }
              });
          expectRising(t, tokens);
        });

    table.section("elections", 30);
    table.row(
        "win, fail over",
        t -> {
          var terms = new AtomicInteger();
          List<Election> first = campaign(t, t.client, terms);
          await(() -> terms.get() == t.size);
          List<Election> second = campaign(t, t.b, terms);
          each(t.shuffled(first), Election::close);
          awaitEach(second, Election::isLeader);
          each(second, Election::close);
        });
  }

  private static void fill(GrowthTrial t, ClusterRegistry registry) throws Exception {
    try (Lease lease = registry.lease(TTL)) {
      GrowthTrial.inBatches(
          t.names, name -> lease.registerAsync(name, t.metadata()), result -> expect(true, result));
    }
    t.awaitNoNames();
  }

  /** Opens a lease, and returns its header. */
  private static String[] httpLease(GrowthTrial t) throws Exception {
    var reply = t.cluster.http("POST", "lease?ttlMs=" + TTL.toMillis(), "");
    return new String[] {"Roster-Lease", reply.get("lease").getAsString()};
  }

  private static void expectRising(GrowthTrial t, Collection<Long> tokens) {
    expect(t.size, tokens.size());
    expect(tokens.stream().distinct().sorted().toList(), List.copyOf(tokens));
  }

  private static List<Election> campaign(
      GrowthTrial t, ClusterRegistry registry, AtomicInteger terms) {
    Election.Leader leader =
        _ -> {
          terms.incrementAndGet();
          new CountDownLatch(1).await();
        };
    return t.names.stream().map(name -> registry.elect(name, t.metadata(), TTL, leader)).toList();
  }
}

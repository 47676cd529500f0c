package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthCluster.escape;
import static io.roster.bench.growth.GrowthTrial.PATIENCE;
import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.awaitEach;
import static io.roster.bench.growth.GrowthTrial.each;
import static io.roster.bench.growth.GrowthTrial.expect;
import static io.roster.bench.growth.GrowthTrial.expectA;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.roster.bench.BenchServer;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.LiveNames;
import io.roster.node.cli.Main;
import io.roster.node.cli.RosterCommand;
import io.roster.node.names.NameEvent;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Global names, their lists and their watches. */
final class NameRows {

  private NameRows() {}

  static void addTo(GrowthTable table) {
    table.section("names", 300);
    table.row(
        "register, exit",
        t -> {
          t.kill(t.register(t.names));
          t.awaitNoNames();
        });
    table.row(
        "of one process: register, unregister",
        t -> {
          Pid owner = t.idle();
          GrowthTrial.inBatches(
              t.names,
              name -> t.a.names().registerAsync(new ProcessName(name), owner, Map.of()),
              NameRows::expectRegistered);
          each(t.shuffled(t.names), name -> expect(true, t.a.names().unregister(name, owner)));
        });
    table.section("names", 1_000);
    table.row(
        "processes await one name",
        t -> {
          String name = t.names.getFirst();
          var waiting = new AtomicInteger();
          var woken = new AtomicInteger();
          t.names.forEach(
              _ ->
                  t.own(
                      t.a
                          .system()
                          .spawn(
                              _ -> {
                                waiting.incrementAndGet();
                                t.a
                                    .names()
                                    .await(name, PATIENCE)
                                    .ifPresent(_ -> woken.incrementAndGet());
                              })));
          await(() -> waiting.get() == t.size);
          t.register(List.of(name));
          await(() -> woken.get() == t.size);
        });
    table.section("names", 300);
    table.row(
        "watch each prefix, register",
        t -> {
          var events = new AtomicInteger();
          var watches =
              t.names.stream()
                  .map(name -> t.b.names().watchPrefix(name, _ -> events.incrementAndGet()))
                  .toList();
          t.register(t.names);
          await(() -> events.get() >= t.size);
          t.shuffled(watches).forEach(NameEvent.Subscription::close);
        });
    table.row("client follows, register, exit", t -> follow(t, t.client));
    table.row("node follows, register, exit", t -> follow(t, t.b));
    table.row(
        "HTTP watch, register",
        t -> {
          Stream<String> events = t.keep(t.cluster.httpLines("watch?prefix=" + t.prefix));
          t.register(t.names);
          expectRegisteredEvents(t, events);
        });

    table.section("names", 200);
    table.row(
        "client follows each prefix, register",
        t -> {
          var copies = new ConcurrentHashMap<String, LiveNames>();
          each(t.names, name -> copies.put(name, t.keep(t.client.follow(name))));
          t.register(t.names);
          awaitEach(t.names, name -> requireNonNull(copies.get(name)).get(name).isPresent());
          copies.values().forEach(LiveNames::close);
        });
    table.row(
        "client follows one prefix many times",
        t -> {
          var copies = t.names.stream().map(_ -> t.keep(t.client.follow(t.prefix))).toList();
          t.register(t.names.subList(0, 1));
          awaitEach(copies, copy -> copy.entries().size() == 1);
          copies.forEach(LiveNames::close);
        });

    table.section("names", 30);
    table.row(
        "HTTP watch of each prefix, register",
        t -> {
          var watches = new ArrayList<Stream<String>>();
          for (String name : t.names) {
            watches.add(t.keep(t.cluster.httpLines("watch?prefix=" + escape(name))));
          }
          t.register(t.names);
          watches.forEach(lines -> expect(true, lines.anyMatch("event: registered"::equals)));
        });

    table.section("registered names", 1_000, t -> t.register(t.names));
    table.row(
        "whereis",
        t -> t.given().names.forEach(name -> expect(true, t.b.names().whereis(name).isPresent())));
    table.row(
        "count and list each prefix",
        t ->
            t.given()
                .oneIn(10)
                .forEach(
                    name -> {
                      expect(1L, t.b.names().count(name));
                      expect(1, t.b.names(name).size());
                    }));
    table.row(
        "call from another node",
        t ->
            each(
                t.given().oneIn(4),
                name ->
                    expect(
                        0L,
                        t.b
                            .names()
                            .<BenchServer.Message>ref(name)
                            .call(BenchServer.Get::new, PATIENCE)
                            .orElseThrow())));
    table.row(
        "update metadata",
        t ->
            each(
                t.given().oneIn(10),
                name ->
                    expectRegistered(
                        t.a
                            .names()
                            .updateMetadata(
                                name, t.a.names().whereis(name).orElseThrow(), t.metadata()))));
    table.row(
        "transfer and back",
        t -> {
          Pid heir = t.idle();
          each(
              t.given().oneIn(20),
              name -> {
                Pid owner = t.a.names().whereis(name).orElseThrow();
                expectRegistered(t.a.names().transfer(name, owner, heir));
                expectRegistered(t.a.names().transfer(name, heir, owner));
              });
        });
    table.row("node lists", t -> expect(t.size, t.b.names(t.given().prefix).size()));
    table.row("client lists", t -> expect(t.size, t.client.names(t.given().prefix).size()));
    table.row(
        "client lists each prefix",
        t -> each(t.given().oneIn(10), name -> expect(1, t.client.names(name).size())));
    table.row(
        "client whereis and call",
        t ->
            each(
                t.given().oneIn(4),
                name -> {
                  expect(true, t.client.whereis(name, PATIENCE).orElseThrow().isPresent());
                  expect(
                      0L,
                      t.client
                          .<BenchServer.Message>ref(name)
                          .call(BenchServer.Get::new, PATIENCE)
                          .orElseThrow());
                }));
    table.rowWithVoters(
        "consistent lookups of a client",
        t ->
            each(
                t.given().oneIn(4),
                name ->
                    expect(
                        true,
                        t.client.lookupConsistent(name, PATIENCE).orElseThrow().isPresent())));
    table.rowWithVoters("consistent HTTP lookups", t -> lookUpOverHttp(t, "?consistent=true"));
    table.row(
        "client follows",
        t -> {
          LiveNames copy = t.keep(t.client.follow(t.given().prefix));
          expect(true, copy.awaitCurrent(PATIENCE));
          expect(t.size, copy.entries().size());
        });
    table.row("HTTP lookups", t -> lookUpOverHttp(t, ""));
    table.row(
        "HTTP pages",
        t -> {
          int count = 0;
          for (JsonElement next = new JsonPrimitive(""); !next.isJsonNull(); ) {
            var page =
                t.cluster.http(
                    "GET",
                    "names?prefix=" + t.given().prefix + "&after=" + escape(next.getAsString()),
                    "");
            count += page.getAsJsonArray("names").size();
            next = page.get("next");
          }
          expect(t.size, count);
        });
    table.row(
        "HTTP watch",
        t ->
            expectRegisteredEvents(
                t, t.keep(t.cluster.httpLines("watch?prefix=" + t.given().prefix))));
    table.row(
        "HTTP targets for Prometheus",
        t -> {
          String targets =
              t.cluster.httpLines("prometheus?prefix=" + t.given().prefix).collect(joining());
          expect(t.size, JsonParser.parseString(targets).getAsJsonArray().size());
        });
    table.row(
        "pages of /names", t -> expect(t.size, t.cluster.adminRows("/names", t.given().prefix)));
    table.row(
        "pages of /processes",
        t -> expect(t.size, t.cluster.adminRows("/processes", t.given().prefix)));
    table.row(
        "/names/NAME and /history",
        t ->
            each(
                t.given().oneIn(100),
                name -> {
                  expect(true, t.cluster.admin("/names/" + escape(name)).body().contains(name));
                  t.cluster.admin("/history?name=" + escape(name));
                }));
    table.row(
        "/metrics, /doctor, /picture",
        t -> {
          for (String path : List.of("/metrics", "/doctor", "/picture", "/picture/registry")) {
            expect(false, t.cluster.admin(path).body().isEmpty());
          }
        });
    table.row(
        "roster names",
        t -> expect(t.size, linesWith(t.given().prefix, t.cluster.command("names"))));
    table.row("roster watch", NameRows::watchUntilAllArePrinted);
    table.row(
        "roster register",
        t ->
            GrowthCluster.run(
                List.of("register", "--connect=" + t.cluster.linkAddress(), t.names.getFirst()),
                List.of("--", "true")));
    table.row("roster ps", t -> expect(false, t.cluster.command("ps").isEmpty()));
    table.row(
        "roster whereis, members",
        t -> {
          expect(false, t.cluster.command("whereis", t.given().names.getFirst()).isEmpty());
          expect(3, linesWith(" alive ", t.cluster.command("members")));
        });
    table.row(
        "roster doctor --with",
        t ->
            expect(
                1,
                linesWith(
                    "replicas equal",
                    t.cluster.command("doctor", "--with=" + t.cluster.adminAddress(1)))));
  }

  private static void lookUpOverHttp(GrowthTrial t, String query) throws InterruptedException {
    each(
        t.given().oneIn(20),
        name -> {
          var entry = t.cluster.http("GET", "names/" + escape(name) + query, "");
          expect(name, entry.get("name").getAsString());
        });
  }

  /** The command ends when its output is closed, as behind {@code head}. */
  private static void watchUntilAllArePrinted(GrowthTrial t) {
    var head =
        new PrintWriter(Writer.nullWriter()) {
          private int lines;

          @Override
          public void println() {
            if (++lines == t.size) {
              setError();
            }
          }
        };
    String address = "--connect=" + t.cluster.linkAddress();
    var err = new PrintWriter(Writer.nullWriter());
    expect(RosterCommand.OK, Main.run(head, err, "watch", address, t.given().prefix));
  }

  static int linesWith(String text, String output) {
    return (int) output.lines().filter(line -> line.contains(text)).count();
  }

  private static void expectRegistered(Registration result) {
    expectA(Registration.Registered.class, result);
  }

  private static void expectRegisteredEvents(GrowthTrial t, Stream<String> lines) {
    expect((long) t.size, lines.filter("event: registered"::equals).limit(t.size).count());
  }

  private static void follow(GrowthTrial t, ClusterRegistry registry) throws Exception {
    LiveNames copy = t.keep(registry.follow(t.prefix));
    List<Pid> owners = t.register(t.names);
    awaitEach(t.names, name -> copy.get(name).isPresent());
    t.kill(owners);
    awaitEach(t.names, name -> copy.get(name).isEmpty());
  }
}

package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthCluster.escape;
import static io.roster.bench.growth.GrowthTrial.PATIENCE;
import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.awaitEach;
import static io.roster.bench.growth.GrowthTrial.each;
import static io.roster.bench.growth.GrowthTrial.expect;
import static io.roster.bench.growth.GrowthTrial.expectA;
import static io.roster.bench.growth.NameRows.linesWith;
import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Streams;
import com.google.gson.Gson;
import com.google.gson.JsonElement;
import io.roster.bench.BenchServer;
import io.roster.bench.Harness;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.RpcResult;
import io.roster.node.groups.GroupEvent;
import io.roster.node.groups.GroupResult;
import io.roster.node.groups.Groups;
import io.roster.node.groups.PublishResult;
import io.roster.worker.ModuleContext;
import io.roster.worker.TopicSubscription;
import io.roster.worker.Workers;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;

/** Groups, topics, and messages between nodes. */
final class MessagingRows {
  private static final RemoteFunction<String, Integer> LENGTH =
      new RemoteFunction<>("length", String.class, Integer.class);
  private static final ProcessType<String> SERVER = new ProcessType<>("server", String.class);
  private static final MessageTypes CODEC =
      MessageTypes.builder().register("tree", Tree.class).build();

  record Tree(String label, Set<String> tags, Map<String, Integer> counts, List<Tree> children) {}

  record Echo(Tree tree, ReplyTo<Tree> reply) {}

  private MessagingRows() {}

  static void addTo(GrowthTable table) {
    table.section("groups", 1_000);
    table.row(
        "one group: join, exit",
        t -> {
          List<Pid> pids = t.idle(t.size);
          pids.forEach(pid -> expect(GroupResult.OK, t.a.groups().join(t.prefix, pid)));
          awaitGroups(t);
          expect(t.size, t.b.groups().members(t.prefix).size());
          t.kill(pids);
          awaitGroups(t);
          await(() -> t.b.groups().members(t.prefix).isEmpty());
        });
    table.row(
        "one group: join, leave, with a monitor",
        t ->
            t.inProcess(
                self -> {
                  List<Pid> pids = t.idle(t.size);
                  t.a.groups().monitor(t.prefix, self.pid());
                  pids.forEach(pid -> t.a.groups().join(t.prefix, pid));
                  t.shuffled(pids)
                      .forEach(pid -> expect(GroupResult.OK, t.a.groups().leave(t.prefix, pid)));
                  for (int left = 0; left < t.size; ) {
                    left +=
                        self.receive() instanceof GroupEvent.Left event ? event.pids().size() : 0;
                  }
                  awaitGroups(t);
                }));
    table.row(
        "one process joins all, leaves",
        t -> {
          Pid pid = t.idle();
          t.names.forEach(name -> t.a.groups().join(name, pid));
          t.shuffled(t.names)
              .forEach(name -> expect(GroupResult.OK, t.a.groups().leave(name, pid)));
          awaitGroups(t);
        });
    table.row(
        "small groups: join, exit",
        t -> {
          List<Pid> pids = t.names.stream().map(name -> join(t, t.a.groups(), name)).toList();
          awaitEach(t.names, name -> !t.b.groups().members(name).isEmpty());
          t.kill(pids);
          awaitEach(t.names, name -> t.b.groups().members(name).isEmpty());
        });
    table.row(
        "monitor each group, exit",
        t -> {
          List<Pid> pids = t.idle(t.size);
          Streams.forEachPair(
              t.names.stream(),
              pids.stream(),
              (name, pid) -> expect(List.of(), t.a.groups().monitor(name, pid)));
          t.kill(pids);
          awaitGroups(t);
        });
    table.row(
        "a page of /groups in many scopes",
        t -> {
          for (int i = 0; i < t.size; i++) {
            join(t, t.a.groups().scope("scope" + i / 20), t.names.get(i));
          }
          t.time(
              () -> expect(true, t.cluster.admin("/groups?limit=100").body().contains(t.prefix)));
        });

    table.section(
        "joined groups",
        2_000,
        t -> {
          for (String name : t.names) {
            Pid pid = join(t, t.a.groups(), name);
            t.a.groups().join(t.prefix, pid);
            t.a.topics().subscribe(name, pid);
            t.a.topics().subscribe(t.prefix, pid);
          }
          awaitGroups(t);
        });
    table.row(
        "node lists members", t -> expect(t.size, t.b.groups().members(t.given().prefix).size()));
    table.row(
        "client lists members", t -> expect(t.size, t.client.members(t.given().prefix).size()));
    table.row(
        "HTTP lists members",
        t ->
            expect(
                t.size,
                t.cluster
                    .http("GET", "groups/" + escape(t.given().prefix), "")
                    .getAsJsonArray("members")
                    .size()));
    table.row(
        "pages of members",
        t ->
            expect(t.size, t.cluster.adminRows("/groups/default/" + escape(t.given().prefix), "")));
    table.row(
        "pages of /groups",
        t -> expect(t.size + 1, t.cluster.adminRows("/groups", t.given().prefix)));
    table.row(
        "pages of /topics",
        t -> expect(t.size + 1, t.cluster.adminRows("/topics", t.given().prefix)));
    table.row(
        "roster groups",
        t -> expect(t.size + 1, linesWith(t.given().prefix, t.cluster.command("groups"))));
    table.row(
        "roster topics",
        t -> expect(t.size + 1, linesWith(t.given().prefix, t.cluster.command("topics"))));

    table.section("topics", 500);
    table.row(
        "subscribe to one, publish ten times",
        t -> {
          List<Pid> pids = t.idle(t.size);
          pids.forEach(pid -> t.a.topics().subscribe(t.prefix, pid));
          for (int i = 0; i < 10; i++) {
            expectA(
                PublishResult.Published.class,
                t.b.topics().publish(t.prefix, new BenchServer.Add(1)));
          }
          awaitEach(
              pids,
              pid ->
                  ServerRef.<BenchServer.Message>of(t.a.system(), pid).call(BenchServer.Get::new)
                      == 10);
          t.shuffled(pids)
              .forEach(pid -> expect(GroupResult.OK, t.a.topics().unsubscribe(t.prefix, pid)));
        });
    table.row("node subscribes to each, publish", t -> subscribe(t, t.a));
    table.row("client subscribes to each, publish", t -> subscribe(t, t.client));

    table.section("remote", 500);
    table.row(
        "rpc call and multicall",
        t ->
            each(
                t.names,
                name -> {
                  expect(
                      name.length(),
                      t.a.rpc().call(t.b.id().name(), LENGTH, name, PATIENCE).orElseThrow());
                  var all = t.cluster.nodes.stream().map(node -> node.id().name()).toList();
                  t.a
                      .rpc()
                      .multicall(all, LENGTH, name, PATIENCE)
                      .values()
                      .forEach(RpcResult::orElseThrow);
                }));
    table.row(
        "calls pending at once",
        t -> {
          var server = ServerRef.<BenchServer.Message>of(t.b.system(), t.idle());
          var pending =
              t.names.stream().map(_ -> server.ask(BenchServer.Get::new, PATIENCE)).toList();
          t.shuffled(pending).forEach(reply -> expect(0L, reply.await(PATIENCE).orElseThrow()));
        });
    table.row(
        "start, monitor and link, exit",
        t ->
            t.inProcess(
                self -> {
                  var pids = new ConcurrentLinkedQueue<Pid>();
                  each(
                      t.names,
                      name ->
                          pids.add(
                              t.a
                                  .rpc()
                                  .start(t.b.id().name(), SERVER, name, PATIENCE)
                                  .orElseThrow()));
                  ProcessRows.watch(self, List.copyOf(pids));
                  t.shuffled(pids).forEach(pid -> self.exit(pid, ExitReason.killed()));
                  ProcessRows.awaitSignals(self, List.copyOf(pids));
                }));

    table.section("records in a message", 5_000);
    table.row(
        "codec",
        t -> {
          Tree tree = tree(t);
          t.time(
              () -> {
                Encoded encoded = CODEC.encode(tree);
                expect(
                    tree,
                    CODEC.decode(
                        encoded.type(),
                        encoded.value(),
                        _ -> {
                          throw new IllegalStateException("a tree has no reply address");
                        }));
              });
        });
    table.row(
        "node calls",
        t ->
            echo(
                t,
                (name, tree) ->
                    t.b
                        .names()
                        .<Echo>ref(name)
                        .<Tree>call(reply -> new Echo(tree, reply), PATIENCE)));
    table.row(
        "client calls",
        t ->
            echo(
                t,
                (name, tree) ->
                    t.client.<Echo>ref(name).<Tree>call(reply -> new Echo(tree, reply), PATIENCE)));

    table.section("records in a message", 500);
    table.row(
        "HTTP calls",
        t -> {
          JsonElement tree = new Gson().toJsonTree(tree(t));
          String path = "names/" + escape(echoServer(t)) + "/echo?timeoutMs=60000";
          t.time(
              () ->
                  expect(
                      t.size,
                      t.cluster
                          .http("POST", path, "{\"tree\":" + tree + "}")
                          .getAsJsonObject("reply")
                          .getAsJsonArray("children")
                          .size()));
        });
    table.row(
        "roster call",
        t -> {
          String message = "{\"tree\":" + new Gson().toJson(tree(t)) + "}";
          String name = echoServer(t);
          t.time(
              () ->
                  expect(
                      true,
                      t.cluster
                          .command("call", name, "echo", message)
                          .contains(t.names.getLast())));
        });

    table.section("kilobytes in a message", 1_000);
    table.row(
        "client calls",
        t -> {
          var tree = new Tree(t.text(1).repeat(1_000 * t.size), Set.of(), Map.of(), List.of());
          String name = echoServer(t);
          t.time(
              () ->
                  expect(
                      tree,
                      t.client
                          .<Echo>ref(name)
                          .<Tree>call(reply -> new Echo(tree, reply), PATIENCE)
                          .orElseThrow()));
        });

    // Last, because the nodes take a while to connect again.
    table.section("remote", 2_000);
    table.row(
        "monitor and link, disconnect",
        t -> {
          List<Pid> pids =
              Harness.servers(t.b.system(), t.size).stream()
                  .map(it -> it.pid().orElseThrow())
                  .toList();
          t.keep(() -> pids.forEach(pid -> t.b.system().exit(pid, ExitReason.killed())));
          t.time(
              () ->
                  t.inProcess(
                      self -> {
                        ProcessRows.watch(self, pids);
                        expect(true, t.a.nodes().disconnect(t.b.id().name()));
                        ProcessRows.awaitSignals(self, pids);
                      }));
          await(
              () ->
                  t.a.rpc().call(t.b.id().name(), LENGTH, "", PATIENCE)
                      instanceof RpcResult.Returned<Integer>);
        });
  }

  static void install(ModuleContext context) {
    context.message("server", BenchServer.Message.class).message("echo", Echo.class);
    context
        .function(LENGTH, String::length)
        .process(SERVER, _ -> PlainProcess.of(ProcessContext::receive));
  }

  private static Pid join(GrowthTrial t, Groups scope, String group) {
    Pid pid = t.idle();
    expect(GroupResult.OK, scope.join(group, pid));
    return pid;
  }

  /** The changes of node a arrive in order, so all have arrived when one more has. */
  private static void awaitGroups(GrowthTrial t) throws Exception {
    Pid pid = join(t, t.a.groups(), "last");
    awaitEach(t.cluster.nodes, node -> node.groups().members("last").contains(pid));
  }

  private static void subscribe(GrowthTrial t, Workers subscriber) throws Exception {
    Set<String> received = ConcurrentHashMap.newKeySet();
    var subscriptions = new ConcurrentLinkedQueue<TopicSubscription>();
    each(
        t.names,
        name -> subscriptions.add(subscriber.subscribe(name, String.class, received::add)));
    t.names.forEach(name -> t.b.topics().publish(name, name));
    awaitEach(t.names, received::contains);
    each(t.shuffled(subscriptions), TopicSubscription::close);
  }

  private static Tree tree(GrowthTrial t) {
    var leaves =
        t.names.stream().map(name -> new Tree(t.text(5), Set.of(), Map.of(), List.of())).toList();
    var counts = t.oneIn(10).stream().collect(toMap(name -> name, String::length));
    return new Tree(t.names.getLast(), Set.copyOf(t.oneIn(10)), counts, leaves);
  }

  private static String echoServer(GrowthTrial t) throws Exception {
    String name = t.names.getFirst();
    Pid pid =
        t.own(
            t.a
                .system()
                .spawn(
                    self -> {
                      while (true) {
                        Echo echo = self.receive(Echo.class);
                        echo.reply().reply(echo.tree());
                      }
                    }));
    expectA(Registration.Registered.class, t.a.names().register(name, pid));
    return name;
  }

  private static void echo(GrowthTrial t, BiFunction<String, Tree, CallResult<Tree>> call)
      throws Exception {
    Tree tree = tree(t);
    String name = echoServer(t);
    t.time(() -> expect(tree, call.apply(name, tree).orElseThrow()));
  }
}

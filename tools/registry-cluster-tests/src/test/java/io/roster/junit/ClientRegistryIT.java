package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.junit.internal.TemporaryDisk;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's lists, watches and leases on real nodes, and the examples of its guide. */
@Timeout(300)
class ClientRegistryIT {
  private static final Duration TTL = Duration.ofMinutes(2);

  private final Scripted words = new Scripted();
  private final List<RosterNode> nodes = new ArrayList<>();
  private final List<RosterClient> clients = new ArrayList<>();

  /** {@link ClientRegistryWithVotersIT} repeats these tests in the other modes. */
  Mode mode() {
    return Mode.DEFAULT;
  }

  @AfterEach
  void stop() {
    clients.forEach(RosterClient::close);
    nodes.forEach(RosterNode::crash);
  }

  @Test
  void leases_waits_and_watches_outlive_their_node() throws Exception {
    var b = start("b", "*");
    var a = start("a", "*");
    var client = connect(a);
    await().atMost(TIMEOUT).until(() -> client.addresses().size() == 2);
    Lease holder = client.lease(TTL);
    long token = holder.lock("leader", Duration.ZERO).orElseThrow();
    IntStream.range(0, 600)
        .mapToObj(i -> holder.registerAsync("services/" + i, Map.of("address", "host:" + i)))
        .toList()
        .forEach(it -> assertThat(it.join()).isTrue());
    Map<String, NameEntry> services = watch(client);
    Lease waiter = client.lease(TTL);
    var wait =
        CompletableFuture.supplyAsync(
            () -> waiter.lock("leader", ChronoUnit.FOREVER.getDuration()),
            Thread::startVirtualThread);

    a.leave();

    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () ->
                assertThat(List.copyOf(services.values()))
                    .hasSize(600)
                    .allMatch(it -> it.owner().node().equals(b.id())));
    assertThat(holder.lock("leader", Duration.ZERO)).hasValue(token);
    assertThat(waiter.register("services/1", Map.of())).isFalse();
    assertThat(wait).isNotDone();
    holder.unlock("leader");
    assertThat(wait.get().orElseThrow()).isGreaterThan(token);
    holder.unregister("services/1");
    assertThat(client.names("services/")).hasSize(599);
    holder.close();
    await().atMost(TIMEOUT).until(services::isEmpty);

    b.system().exit(b.names().lockClaims().getFirst().owner(), ExitReason.killed());
    assertThat(waiter.ended().get()).contains("Killed");
    assertThatIllegalStateException()
        .isThrownBy(() -> waiter.unlock("leader"))
        .withMessageContaining("has ended");
  }

  @Test
  void a_leaving_node_hands_over_a_lease_without_waiting_for_its_renewal() throws Exception {
    var b = start("b", "*");
    var a = start("a", "*");
    var registry = RegistryService.of(a.system());
    var opened = (RegistryReply.Opened) registry.open(Duration.ofHours(1).toMillis()).get();
    var acquire = new RegistryRequest.Acquire(opened.lease(), "service", false, Map.of(), 0, 0);
    await()
        .atMost(TIMEOUT)
        .until(() -> registry.submit(acquire).get() instanceof RegistryReply.Granted);

    a.leave();

    assertThat(b.names().whereis("service").orElseThrow().node()).isEqualTo(b.id());
  }

  @Test
  void a_client_leaves_a_node_without_the_quorum_instead_of_believing_it() throws Exception {
    var healthy = start("a", "*");
    try (var cutOff =
        RosterNode.builder(
                TemporaryDisk.ifVoter(
                    NodeOptions.loopback("x").withQuorum("x", "y", "z").withClientOwns("*")))
            .start()) {
      var alone = connect(cutOff);
      assertThat(alone.whereis("greeter", Duration.ofSeconds(1)))
          .isInstanceOf(CallResult.Failed.class);

      List<Consumer<RosterClient>> uses =
          List.of(
              client -> assertThat(client.whereis("greeter", TIMEOUT).orElseThrow()).isPresent(),
              client -> assertThat(client.names("")).hasSize(1),
              client -> client.members("any"),
              client -> client.lease(TTL).close());
      for (var use : uses) {
        try (var client = connectToFirst(cutOff, healthy)) {
          use.accept(client);
          assertThat(client.node()).contains(healthy.id());
        }
      }
    }
  }

  /** A client takes its addresses in random order. */
  private static RosterClient connectToFirst(RosterNode first, RosterNode second) {
    while (true) {
      var client =
          RosterClient.builder("roster")
              .address(first.linkAddress())
              .address(second.linkAddress())
              .open();
      assertThat(client.awaitConnected(TIMEOUT)).isTrue();
      if (client.node().equals(Optional.of(first.id()))) {
        return client;
      }
      client.close();
    }
  }

  @Test
  void a_client_reads_and_sends_but_owns_nothing_by_default() throws Exception {
    var a = start("a");
    var client = connect(a);
    Pid greeter = a.names().whereis("greeter").orElseThrow();
    a.groups().join("greeters", greeter);

    assertThat(Hello.greet(client, "a")).isEqualTo("Hello Ada, from a\nHello Joe, from a");
    assertThat(client.names("")).containsExactly(new NameEntry("greeter", greeter, Map.of()));
    assertThat(client.members("greeters")).containsExactly(greeter);
    assertThatIllegalArgumentException().isThrownBy(() -> client.names("$lock/"));
    assertThatIllegalStateException()
        .isThrownBy(() -> client.lease(TTL))
        .withMessageContaining("client-owns");
  }

  @Test
  void a_client_owns_only_the_allowed_prefixes_and_only_while_it_is_open() throws Exception {
    var a = start("a", "services/", "leader", words.perId.nameOf("x").value());
    var client = connect(a);
    var tokens = new ArrayList<Long>();
    lead(client, (token, _) -> tokens.add(token));
    Lease lease = client.lease(TTL);

    assertThat(lease.lock("leader", TIMEOUT).orElseThrow()).isGreaterThan(tokens.getFirst());
    assertThatIllegalStateException()
        .isThrownBy(() -> lease.register("other", Map.of()))
        .withMessageContaining("client-owns");
    assertThatIllegalStateException()
        .isThrownBy(() -> lease.lock("other", TIMEOUT))
        .withMessageContaining("client-owns");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> lease.register(words.perId.nameOf("x").value(), Map.of()))
        .withMessageContaining("worker");
    client.close();
    assertThat(lease.isAlive()).isFalse();
    await().atMost(TIMEOUT).until(() -> a.locks().list().isEmpty());
  }

  @Test
  void a_client_that_is_closed_on_its_io_thread_releases_its_locks() throws Exception {
    var a = start("a", "*");
    var client = connect(a);
    Lease lease = client.lease(Duration.ofHours(1));
    assertThat(lease.lock("leader", TIMEOUT)).isPresent();
    Thread caller = Thread.currentThread();
    Runnable closeOnIoThread =
        () -> {
          if (!Thread.currentThread().equals(caller)) {
            client.close();
          }
        };

    // A stage runs on the caller's thread if the reply has already arrived.
    while (lease.isAlive()) {
      lease.registerAsync("service", Map.of()).thenRun(closeOnIoThread).get();
    }

    await().atMost(TIMEOUT).until(() -> a.locks().list().isEmpty() && client.node().isEmpty());
  }

  private static void lead(RosterClient client, BiConsumer<Long, BooleanSupplier> leadWhile) {
    try (Lease lease = client.lease(Duration.ofSeconds(30))) {
      if (!lease.register("services/billing-1", Map.of("address", "10.0.0.7:8080"))) {
        throw new IllegalStateException("billing-1 is already running");
      }
      OptionalLong token = lease.lock("leader", Duration.ofHours(1));
      if (token.isPresent()) {
        leadWhile.accept(token.getAsLong(), lease::isAlive);
      }
    }
  }

  private static Map<String, NameEntry> watch(RosterClient client) {
    // @start region=watch
    var services = new ConcurrentHashMap<String, NameEntry>();
    client.watch(
        "services/",
        new NameWatch.Listener() {
          @Override
          public void onSnapshot(List<NameEntry> names) {
            names.forEach(this::onRegistered);
            services.values().retainAll(Set.copyOf(names));
          }

          @Override
          public void onRegistered(NameEntry entry) {
            services.put(entry.name(), entry);
          }

          @Override
          public void onUnregistered(String name) {
            services.remove(name);
          }
        });
    // @end
    return services;
  }

  /** With voters, the first node is the only one. */
  private RosterNode start(String name, String... clientOwns) throws Exception {
    var options = NodeOptions.loopback(name).withClientOwns(clientOwns);
    nodes.add(
        nodes.isEmpty()
            ? mode().startFirst(options, new Hello(), words.perId)
            : mode().join(nodes.getFirst(), options, new Hello(), words.perId));
    return nodes.getLast();
  }

  private RosterClient connect(RosterNode node) {
    clients.add(
        RosterClient.builder("roster").module(new Hello()).address(node.linkAddress()).open());
    assertThat(clients.getLast().awaitConnected(TIMEOUT)).isTrue();
    return clients.getLast();
  }
}

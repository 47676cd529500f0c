package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.Lease;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Busy clients of two real nodes find a third. */
@Tag("slow")
@Timeout(600)
class ClientRebalancingIT {
  private static final int CLIENTS = 12;

  private final Scripted words = new Scripted();
  private final List<RosterNode> nodes = new ArrayList<>();
  private final List<User> users = new ArrayList<>();

  @AfterEach
  void stop() {
    users.forEach(it -> it.client.close());
    nodes.forEach(RosterNode::crash);
  }

  @ParameterizedTest
  @EnumSource(names = {"DEFAULT", "VOTERS"})
  void clients_spread_without_losing_or_reordering_anything(Mode mode) throws Exception {
    nodes.add(mode.startFirst(Mode.options("a"), words.perId));
    nodes.add(mode.join(nodes.getFirst(), Mode.options("b"), words.perId));
    IntStream.range(0, CLIENTS).forEach(it -> users.add(new User("user-" + it)));
    RosterNode c = mode.join(nodes.getFirst(), Mode.options("c"), words.perId);
    nodes.add(c);

    int steps = 0;
    while (users.stream().filter(it -> it.isOn(c)).count() < 2) {
      step(steps++);
    }
    step(steps++);

    List<Integer> all = IntStream.range(0, steps).boxed().toList();
    for (User user : users) {
      await().atMost(TIMEOUT).until(() -> user.hasSeen(all.getLast()));
      assertThat(user.casts).isEqualTo(all);
      assertThat(words.read(user.worker())).map(Integer::valueOf).isEqualTo(all);
      assertThat(user.publications).isEqualTo(all);
      assertThat(user.watched).isSorted().doesNotHaveDuplicates();
      assertThat(user.interruptions).containsExactly("snapshot");
      assertThat(user.lease.lock(user.name, Duration.ZERO)).hasValue(user.token);
    }
  }

  /**
   * Each client casts the number to a process and a worker, and learns it from a topic and from a
   * watch.
   */
  private void step(int number) {
    var casts =
        users.stream().map(it -> it.client.sendAsync(it.receiver, number, TIMEOUT)).toList();
    users.forEach(it -> it.worker().cast(words.add("" + number), TIMEOUT).orElseThrow());
    var _ = nodes.get(1).topics().publish("steps", number);
    assertThat(users.getFirst().lease.register("step", Map.of("number", "" + number))).isTrue();
    casts.stream().map(CompletableFuture::join).forEach(it -> it.orElseThrow());
  }

  private final class User implements NameWatch.Listener {
    final List<Integer> casts = Collections.synchronizedList(new ArrayList<>());
    final List<Integer> publications = Collections.synchronizedList(new ArrayList<>());
    final List<Integer> watched = Collections.synchronizedList(new ArrayList<>());
    final List<String> interruptions = Collections.synchronizedList(new ArrayList<>());
    final String name;
    final RosterClient client;
    final ClientTarget receiver;
    final Lease lease;
    final long token;

    User(String name) {
      this.name = name;
      var builder = RosterClient.builder("roster").module(words.perId);
      nodes.forEach(it -> builder.address(it.linkAddress()));
      client = builder.open();
      assertThat(client.awaitConnected(TIMEOUT)).isTrue();
      Pid pid =
          nodes
              .get(users.size() % 2)
              .system()
              .spawn(
                  self -> {
                    while (true) {
                      casts.add(self.receive(Integer.class));
                    }
                  });
      receiver = ClientTarget.at(pid);
      lease = client.lease(Duration.ofMinutes(2));
      token = lease.lock(name, Duration.ZERO).orElseThrow();
      var _ = client.subscribe("steps", Integer.class, publications::add);
      var _ = client.watch("step", this);
    }

    WorkerRef<Scripted.Message> worker() {
      return client.worker(words.perId, name);
    }

    boolean isOn(RosterNode node) {
      return client.node().filter(node.id()::equals).isPresent();
    }

    boolean hasSeen(int step) {
      return casts.contains(step) && publications.contains(step) && watched.contains(step);
    }

    @Override
    public void onSnapshot(List<NameEntry> names) {
      interruptions.add("snapshot");
    }

    @Override
    public void onRegistered(NameEntry entry) {
      watched.add(Integer.valueOf(entry.metadata().getOrDefault("number", "")));
    }

    @Override
    public void onUnregistered(String gone) {
      interruptions.add("unregistered");
    }

    @Override
    public void onOutdated() {
      interruptions.add("outdated");
    }
  }
}

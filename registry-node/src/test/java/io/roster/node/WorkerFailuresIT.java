package io.roster.node;

import static io.roster.node.AdminRequests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.cli.Main;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a client and an operator see of a worker that fails on another node. */
@Timeout(120)
final class WorkerFailuresIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  record Post(String text, ReplyTo<Integer> reply) {}

  private static final class Room implements Worker<Integer, Post> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Post post, Integer posts) {
      if (post.text().isEmpty()) {
        throw new IllegalArgumentException("empty post");
      }
      post.reply().reply(posts + 1);
      return Next.proceed(posts + 1);
    }
  }

  private final AtomicBoolean isBroken = new AtomicBoolean();
  private final WorkerType<Integer, Post, String> type =
      WorkerType.perId(
              "room",
              Room.class,
              _ -> {
                if (isBroken.get()) {
                  throw new IllegalStateException("no database");
                }
                return new Room();
              })
          .withRole("rooms");

  @Test
  void failures_reach_the_client_the_list_the_events_the_verdict_and_the_metrics()
      throws Exception {
    try (var entry = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type);
        var owner = RosterNode.start(ownerOptions(entry), type);
        var client = connect(entry, owner)) {
      var room = client.worker(type, "lobby");
      assertThat(post(room, "hello")).isEqualTo(new CallResult.Replied<>(1));

      for (int i = 2; i <= 4; i++) {
        assertThat(post(room, "").toString()).contains("IllegalArgumentException: empty post");
        assertThat(post(room, "hello")).isEqualTo(new CallResult.Replied<>(i));
      }

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(workers(entry)).containsPattern("running +3 +java.lang.Illegal");
                assertThat(get(entry, "/workers")).contains("\"failures\":3", "empty post");
                assertThat(get(entry, "/picture")).contains("room/lobby failed", "empty post");
              });
      assertThat(get(owner, "/metrics"))
          .containsPattern("roster_worker_failures_total\\{.*type=\"room\".*} 3");
      assertThat(get(entry, "/metrics") + get(owner, "/metrics"))
          .containsPattern("roster_worker_caller_failures_total\\{.*type=\"room\".*} [1-3]");
      for (var node : List.of(entry, owner)) {
        await()
            .atMost(TIMEOUT)
            .untilAsserted(
                () ->
                    assertThat(get(node, "/worker-types/room"))
                        .contains("\"busiest\":[{\"name\":\"room/lobby\"", "empty post")
                        .contains("\"room/lobby\",\"failedCalls\":3,\"failures\":3")
                        .contains("\"callerMs\":{", "\"stateBytes\":{", "\"silentNodes\":[]"));
      }
      await().atMost(TIMEOUT).until(() -> get(entry, "/picture").contains("\"storeWriteMs\":{"));
      assertThat(AdminRequests.notFound(entry, "/worker-types/hall"))
          .contains("expected a worker type", "hall");

      isBroken.set(true);
      assertThat(post(room, "")).isInstanceOf(CallResult.Failed.class);

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(post(room, "hello").toString())
                    .contains("NotSent", "room/lobby cannot start", "no database");
                assertThat(workers(entry)).contains("cannot start", "no database");
                assertThat(get(entry, "/verdict")).contains("1 worker cannot start");
              });
    }
  }

  private static NodeOptions ownerOptions(RosterNode seed) {
    return NodeOptions.loopback("b", HostPort.of(seed.gossipAddress()))
        .withStore("memory")
        .withRoles(List.of("rooms"));
  }

  private RosterClient connect(RosterNode entry, RosterNode owner) throws InterruptedException {
    assertThat(entry.awaitReady(TIMEOUT)).isTrue();
    assertThat(owner.awaitReady(TIMEOUT)).isTrue();
    return RosterClient.connect(HostPort.of(entry.linkAddress()).toString(), type);
  }

  private static CallResult<Integer> post(WorkerRef<Post> room, String text) {
    return room.call((ReplyTo<Integer> reply) -> new Post(text, reply), TIMEOUT);
  }

  private static String workers(RosterNode node) {
    var text = new StringWriter();
    var out = new PrintWriter(text);
    assertThat(Main.run(out, out, "workers", "--admin=" + HostPort.of(node.adminAddress())))
        .isZero();
    return text.toString();
  }
}

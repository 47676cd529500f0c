package io.roster.node.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.sun.management.ThreadMXBean;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.NodeMode;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.names.internal.table.WorkerNames;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** The pages of the lists that grow with a node's processes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class AdminListsIT {
  private static final String TOKEN = "t".repeat(32);

  private final HttpClient http = HttpClient.newHttpClient();
  private RosterNode node;

  /** {@link PortsWithVotersIT} repeats these tests in the other modes. */
  NodeMode mode() {
    return NodeMode.DEFAULT;
  }

  @BeforeAll
  void start() throws Exception {
    node = mode().start(NodeOptions.loopback("a").withAdminToken(TOKEN));
    assertThat(node.awaitReady(Duration.ofSeconds(90))).isTrue();
  }

  @AfterAll
  void stop() {
    http.shutdownNow();
    node.close();
  }

  /** Each row that a page visits allocates, so the bytes count the work. */
  @Test
  void a_page_costs_the_same_in_a_list_that_is_fifty_times_as_long() throws Exception {
    var lists =
        List.of(
            "/groups?limit=20",
            "/groups?limit=20&after=s1/u10",
            "/groups/default/all?limit=20",
            "/topics?limit=20",
            "/topics?prefix=u42&limit=1",
            "/processes?limit=20");
    addSessions(0, 100);
    var before = new HashMap<String, Long>();
    for (String list : lists) {
      before.put(list, allocatedBytes(list));
    }

    addSessions(100, 5_000);

    for (String list : lists) {
      assertThat(allocatedBytes(list)).as(list).isLessThan(2 * before.getOrDefault(list, 0L));
    }
  }

  private void addSessions(int from, int to) {
    var names = new HashMap<ProcessName, Pid>();
    for (int i = from; i < to; i++) {
      Pid session = idle();
      names.put(new ProcessName("u" + i), session);
      node.groups().join("all", session);
      node.groups().scope("s" + i / 10).join("u" + i, session);
      node.topics().subscribe("u" + i, session);
    }
    node.names().registerAll(names);
  }

  /** The least of several tries, because the node's other threads allocate too. */
  private long allocatedBytes(String path) throws Exception {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long least = Long.MAX_VALUE;
    for (int i = 0; i < 10; i++) {
      long before = threads.getTotalThreadAllocatedBytes();
      assertThat(get(path).statusCode()).isEqualTo(200);
      least = Math.min(least, threads.getTotalThreadAllocatedBytes() - before);
    }
    return least;
  }

  @Test
  void pages_have_each_group_member_and_topic_once_and_in_order() throws Exception {
    List<Pid> pids = List.of(idle(), idle());
    for (String scope : List.of("x/y", "x", "x y+%")) {
      for (String group : List.of("p/2", "p/1", "q")) {
        pids.forEach(it -> node.groups().scope(scope).join(group, it));
        pids.forEach(it -> node.topics().subscribe(group, it));
      }
    }
    node.groups().scope("x").join("q", pids.getFirst());
    var callback = node.topics().subscribe("p/3", String.class, _ -> {});

    assertThat(column("/groups?prefix=p/&limit=1", "scope"))
        .containsExactly("x", "x", "x y+%", "x y+%", "x/y", "x/y");
    assertThat(column("/groups?where.members=3&limit=1", "group")).containsExactly("q");
    assertThat(column("/groups/x/q?limit=1", "pid"))
        .containsExactly(pids.get(0) + "", pids.get(0) + "", pids.get(1) + "");
    assertThat(column("/topics?prefix=p/&limit=1", "subscribers")).containsExactly("2", "2", "1");
    assertThat(get("/groups/x/q?after=nonsense").statusCode()).isEqualTo(400);

    callback.close();
    pids.forEach(it -> node.topics().unsubscribe("p/1", it));
    assertThat(column("/topics?prefix=p/", "topic")).containsExactly("p/2");
  }

  @Test
  void a_process_is_listed_with_its_names_whether_it_registered_them_or_is_a_worker_or_a_lease()
      throws Exception {
    Pid plain = idle();
    node.names().register("own/b", plain);
    node.names().register("own/a", plain);
    var worker = new WorkerNames.Update(new ProcessName("own/worker"), idle().serial(), 1, 1);
    WorkerNames.of(node.system()).addOwn(worker);
    try (var lease = node.lease(Duration.ofMinutes(1))) {
      lease.register("own/leased", Map.of());

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () ->
                  assertThat(column("/processes?prefix=own/&limit=1", "name"))
                      .containsExactly("own/a, own/b", "own/worker", "own/leased"));
    }
  }

  private Pid idle() {
    return node.system().spawn(self -> self.receive(Void.class));
  }

  /** Follows the links to the last page. */
  private List<String> column(String path, String key) throws Exception {
    var values = new ArrayList<String>();
    for (var next = Optional.of(path); next.isPresent(); ) {
      HttpResponse<String> page = get(next.get());
      for (JsonElement row : JsonParser.parseString(page.body()).getAsJsonArray()) {
        values.add(row.getAsJsonObject().get(key).getAsString());
      }
      next = page.headers().firstValue("Link").map(it -> it.substring(1, it.indexOf('>')));
    }
    return values;
  }

  private HttpResponse<String> get(String path) throws Exception {
    var uri = URI.create("http://" + HostPort.of(node.adminAddress()) + path);
    var request = HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + TOKEN).build();
    return http.send(request, BodyHandlers.ofString());
  }
}

package io.roster.testkit.drill.internal.stress;

import static io.roster.testkit.drill.internal.stress.StressCluster.PATIENCE;
import static java.net.http.HttpResponse.BodyHandlers.discarding;
import static java.net.http.HttpResponse.BodyHandlers.ofInputStream;
import static java.net.http.HttpResponse.BodyHandlers.ofString;

import com.google.common.io.Closer;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/**
 * Does the work of each {@link Burst}, through the first node and its link to the second. What must
 * run inside a node is in {@link Crowd}.
 */
record Neighbour(StressCluster cluster, RosterClient client) {
  /** With a node's number, the name of a process that only the neighbour calls. */
  static final String SERVER = "noisy-";

  Tally fetchOverLink(int calls, int bytes) throws InterruptedException {
    return inNode(1, "fetch", calls, bytes, SERVER + 2);
  }

  Tally exitWithReasons(int processes, int chars) throws InterruptedException {
    var _ = inNode(2, "join", processes);
    return inNode(1, "stop", processes, chars);
  }

  Tally fetch(int calls, int bytes) throws InterruptedException {
    return this.<byte[]>call(calls, reply -> new StressServer.Fetch(bytes, reply));
  }

  Tally sendRecords(int calls, int count) throws InterruptedException {
    var records = Collections.nCopies(count, new StressServer.Small(0));
    return this.<Boolean>call(calls, reply -> new StressServer.Take("", records, reply));
  }

  private <R> Tally call(int calls, Function<ReplyTo<R>, StressServer.Message> request)
      throws InterruptedException {
    var server = client.<StressServer.Message>ref(SERVER + 1);
    return Tally.atOnce(calls, () -> server.call(request, PATIENCE).orElseThrow());
  }

  Tally postBodies(int requests, int chars) throws InterruptedException {
    var body = BodyPublishers.ofString("{\"records\":[],\"text\":\"" + "x".repeat(chars) + "\"}");
    String path = "/names/" + SERVER + 1 + "/call?type=drill.stress.Take&timeout=30000";
    return Tally.atOnce(
        requests, () -> cluster.send(cluster.admin(1, path).POST(body), ofString()));
  }

  Tally listMembers(int lists, int members) throws InterruptedException {
    var _ = inNode(1, "join", members);
    return Tally.atOnce(lists, () -> client.members(Crowd.NAME));
  }

  Tally readPages(int rows) throws InterruptedException {
    var _ = inNode(1, "scatter", rows);
    var lists =
        new ConcurrentLinkedQueue<>(
            List.of("/groups", "/groups/default/" + Crowd.NAME, "/topics", "/processes"));
    return Tally.atOnce(lists.size(), () -> readAllPages(lists.remove()));
  }

  private int readAllPages(String list) throws InterruptedException {
    int pages = 0;
    for (var next = Optional.of(list + "?limit=500"); next.isPresent(); pages++) {
      var headers = cluster.send(cluster.admin(1, next.get()), discarding()).headers();
      next = headers.firstValue("Link").map(link -> link.substring(1, link.indexOf('>')));
    }
    return pages;
  }

  Tally ignoreWatches(int watches, int names) throws InterruptedException {
    try (var streams = Closer.create()) {
      for (int i = 0; i < watches; i++) {
        var request = cluster.http(1, "watch?prefix=" + Crowd.NAME);
        var _ = streams.register(cluster.send(request, ofInputStream()).body());
      }
      return inNode(1, "register", names);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Tally exitAtOnce(int processes) throws InterruptedException {
    Tally registered = inNode(2, "register", processes);
    disperse();
    return registered;
  }

  Tally standBy(int children) throws InterruptedException {
    return inNode(1, "stand-by", children, SERVER + 2);
  }

  /** Ends the processes of a burst, and waits until no node shows them. */
  void disperse() throws InterruptedException {
    for (String verb : List.of("disperse", "forget")) {
      for (int node : StressCluster.NODES) {
        var _ = cluster.ask(node, verb);
      }
    }
  }

  /** The first of the words is the size of the work. */
  private Tally inNode(int node, String verb, Object... words) throws InterruptedException {
    return new Tally(Integer.parseInt(cluster.ask(node, verb, words)), (Integer) words[0]);
  }
}

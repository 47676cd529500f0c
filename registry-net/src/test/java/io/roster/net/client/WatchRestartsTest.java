package io.roster.net.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WatchRestartsTest {
  private static final int TURNS = 4;
  private static final Pid OWNER = new Pid(new NodeId(new NodeName("a"), 1), 1);

  private CompletableFuture<Long> session = new CompletableFuture<>();
  private final BlockingQueue<CompletableFuture<RegistryReply>> polls = new LinkedBlockingQueue<>();
  private final List<Long> opened = new CopyOnWriteArrayList<>();
  private final List<Long> ended = new CopyOnWriteArrayList<>();
  private Runnable beforeOpen = () -> {};
  private final RegistryCalls calls =
      new RegistryCalls(
          (operation, _) ->
              receive(operation)
                  .thenApply(it -> new Result.Reply("", RegistryWire.REPLIES.encode(it))),
          Optional::empty,
          () -> () -> {},
          () -> 0,
          (_, _) -> () -> true,
          () -> false);

  @Test
  void watches_that_wait_together_share_a_snapshot_and_outlast_each_other() throws Exception {
    List<NameReader> readers = restart("a/", "b/", "a/", "a/");
    assertThat(opened).hasSize(TURNS + 2);

    readers.get(0).close();
    readers.get(2).close();
    var release = new Changes(List.of(), List.of("a/name"), true);
    polls
        .take()
        .complete(new RegistryReply.OfWatches(List.of(new RegistryReply.OfWatch(opened, release))));
    var released = new ArrayList<String>();

    assertThat(readers.get(3).readChanges(_ -> {}, released::add)).isTrue();
    assertThat(released).containsExactly("a/name");
    assertThat(ended).isEmpty();
    readers.get(3).close();
    assertThat(ended).hasSize(1);
  }

  @Test
  void watches_that_share_a_snapshot_each_report_a_change_once() throws Exception {
    List<NameReader> readers = restart("a/", "a/");
    var there =
        new Changes(List.of(new RegistryReply.Entry("a/name", OWNER, Map.of())), List.of(), true);
    var gone = new Changes(List.of(), List.of("a/name"), true);
    var events = new ArrayList<String>();

    for (Changes part : List.of(there, gone, gone, there, there)) {
      polls
          .take()
          .complete(new RegistryReply.OfWatches(List.of(new RegistryReply.OfWatch(opened, part))));
      readers.forEach(it -> it.readChanges(_ -> events.add("came"), _ -> events.add("went")));
    }

    assertThat(events).containsExactly("went", "went", "came", "came");
  }

  @Test
  void more_watches_restart_at_a_time_if_they_had_few_names() throws Exception {
    session.complete(7L);
    var readers = IntStream.range(0, 33).mapToObj(i -> reader(i + "/")).toList();
    readers.forEach(NameReader::snapshot);
    opened.clear();
    session = new CompletableFuture<>();

    var snapshots = readers.stream().map(this::startWaiting).toList();

    await().atMost(Duration.ofMinutes(1)).until(() -> opened.size() == 32);
    session.complete(8L);
    assertThat(snapshots.getLast().get()).hasSize(1);
  }

  @Test
  void a_close_that_overtakes_the_request_for_a_snapshot_leaves_no_watch_on_the_node() {
    NameReader reader = reader("a/");
    beforeOpen = reader::close;
    session.complete(7L);

    var _ = reader.snapshot();

    assertThat(ended).hasSize(1).isEqualTo(opened);
  }

  /** Restarts watches while all turns are taken, and checks their snapshots. */
  private List<NameReader> restart(String... prefixes) throws Exception {
    for (int i = 0; i < TURNS; i++) {
      var _ = startWaiting(reader("busy" + i));
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> opened.size() == TURNS);
    List<NameReader> readers = Arrays.stream(prefixes).map(this::reader).toList();
    var snapshots = readers.stream().map(this::startWaiting).toList();
    session.complete(7L);
    for (int i = 0; i < prefixes.length; i++) {
      assertThat(snapshots.get(i).get()).map(NameEntry::name).containsExactly(prefixes[i] + "name");
    }
    return readers;
  }

  private NameReader reader(String prefix) {
    return new NameReader(calls, prefix, RegistryRequest.AfterSnapshot.FOLLOW);
  }

  private FutureTask<List<NameEntry>> startWaiting(NameReader reader) {
    var snapshot = new FutureTask<>(() -> calls.restarts.snapshot(reader, reader::snapshot));
    Thread thread = Thread.ofPlatform().daemon().start(snapshot);
    await().atMost(Duration.ofMinutes(1)).until(() -> thread.getState() == Thread.State.WAITING);
    return snapshot;
  }

  private CompletableFuture<? extends RegistryReply> receive(Operation operation) {
    try {
      return switch (RegistryWire.REQUESTS.decode(((Operation.Registry) operation).request())) {
        case RegistryRequest.Poll poll -> {
          beforeOpen.run();
          opened.add(poll.watch());
          var entry = new RegistryReply.Entry(poll.prefix() + "name", OWNER, Map.of());
          yield session.thenApply(it -> new Changes(List.of(entry), List.of(), true, it));
        }
        case RegistryRequest.Unwatch(long watch) -> {
          if (opened.contains(watch)) {
            ended.add(watch);
          }
          yield completedFuture(new RegistryReply.Done());
        }
        default -> {
          var reply = new CompletableFuture<RegistryReply>();
          polls.add(reply);
          yield reply;
        }
      };
    } catch (WireException e) {
      throw new AssertionError(e);
    }
  }
}

package io.roster.demo.chat;

import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.membership.Membership;
import io.roster.node.fleet.Fleet;
import io.roster.node.fleet.WorkerStart;
import io.roster.node.fleet.WorkerView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens rooms and reports their placement. Runs on every node under the local name {@value #NAME}.
 */
public final class Lobby implements GenServer<Fleet, Lobby.Message> {

  public static final String NAME = "chat-lobby";

  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(60);

  private final Fleet fleet;
  private final Membership membership;

  public sealed interface Message {}

  /** Starts the rooms that are not running yet. */
  public record Open(List<String> rooms, ReplyTo<Opened> replyTo) implements Message {}

  public record Ask(ReplyTo<Status> replyTo) implements Message {}

  /** Lists each room that failed to start, with the reason. */
  public record Opened(List<String> problems) {}

  /** This node's view. {@code inPlace} counts the rooms that run on their assigned node. */
  public record Status(Map<String, Long> roomsByNode, long rooms, long inPlace) {}

  Lobby(Fleet fleet, Membership membership) {
    this.fleet = fleet;
    this.membership = membership;
  }

  @Override
  public Init<Fleet> init(ProcessContext self) {
    return Init.ok(fleet);
  }

  @Override
  public Next<Fleet> handle(Message message, Fleet rooms) throws InterruptedException {
    var _ =
        switch (message) {
          case Open(List<String> names, ReplyTo<Opened> replyTo) -> replyTo.reply(open(names));
          case Ask(ReplyTo<Status> replyTo) -> replyTo.reply(status());
        };
    return Next.proceed(rooms);
  }

  private Opened open(List<String> names) throws InterruptedException {
    var starts = new LinkedHashMap<String, CompletableFuture<WorkerStart>>();
    for (var name : names) {
      starts.put(name, fleet.startAsync(new ProcessName(name), ChatModule.WORKER, ""));
    }
    var problems = new ArrayList<String>();
    long deadline = System.nanoTime() + OPEN_TIMEOUT.toNanos();
    for (var start : starts.entrySet()) {
      var problem = problem(start.getValue(), deadline - System.nanoTime());
      if (!problem.isEmpty()) {
        problems.add(start.getKey() + ": " + problem);
      }
    }
    return new Opened(List.copyOf(problems));
  }

  private static String problem(CompletableFuture<WorkerStart> start, long waitNanos)
      throws InterruptedException {
    try {
      var outcome = start.get(Math.max(0, waitNanos), TimeUnit.NANOSECONDS);
      return switch (outcome) {
        case WorkerStart.Started _, WorkerStart.AlreadyDesired _ -> "";
        case WorkerStart.Ignored _,
            WorkerStart.Failed _,
            WorkerStart.UnknownType _,
            WorkerStart.BadArguments _,
            WorkerStart.Pending _ ->
            outcome.toString();
      };
    } catch (TimeoutException e) {
      return "not open within " + OPEN_TIMEOUT.toSeconds() + " s";
    } catch (ExecutionException e) {
      return e.toString();
    }
  }

  private Status status() {
    var workers =
        fleet.workers().stream().filter(w -> w.workerType().equals(ChatModule.WORKER)).toList();
    var roomsByNode = new TreeMap<String, Long>();
    membership.members().stream()

        // A node gets no rooms before its store is ready.
        .filter(member -> member.isUp() && member.metadata().arbiterReady())
        .forEach(member -> roomsByNode.put(member.id().name().value(), 0L));
    workers.stream()
        .flatMap(worker -> worker.pid().stream())
        .forEach(pid -> roomsByNode.computeIfPresent(pid.nodeName().value(), (_, n) -> n + 1));
    return new Status(
        roomsByNode, workers.size(), workers.stream().filter(Lobby::isInPlace).count());
  }

  private static boolean isInPlace(WorkerView worker) {
    return worker.pid().isPresent()
        && worker.belongsOn().isPresent()
        && worker.pid().get().nodeName().equals(worker.belongsOn().get());
  }
}

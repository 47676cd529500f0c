package io.roster.testkit.compatibility.billing;

import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.worker.JobType;
import io.roster.worker.MissedTicks;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.List;

/**
 * Starts a node on a store, and takes one step: {@code write}, {@code rollback} or {@code read}.
 * The step {@code rollback} runs on a release without jobs and calendar timers.
 */
public record RollbackNode(WorkerContext worker) implements Worker<Integer, RollbackNode.Message> {

  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final WorkerType<Integer, Message, String> TYPE =
      WorkerType.perId("sum", RollbackNode.class, RollbackNode::new);

  public sealed interface Message {}

  public record Ask(String action, ReplyTo<Integer> sum) implements Message {}

  public record Add(int amount) implements Message {}

  /** A class of its own, which the release never loads. */
  private static final class Jobs {
    static final JobType<Integer, Add> TYPE =
        JobType.of("add", Integer.class, Add.class, (_, it) -> new Add(it), (_, _) -> new Add(0))
            .withRole("read");
  }

  public static void main(String[] args) throws Exception {
    String step = args[0];
    var options =
        NodeOptions.loopback("a")
            .withPreset(Preset.LAN)
            .withStore("jdbc:sqlite:sums.db")
            .withRoles(List.of(step));
    RosterModule jobs =
        context -> {
          if (!step.equals("rollback")) {
            Jobs.TYPE.install(context);
          }
        };
    try (var node = RosterNode.start(options, TYPE, jobs)) {
      for (String id : List.of("job", "calendar")) {
        switch (step) {
          case "write" -> ask(node, id, id).orElseThrow();
          case "rollback" -> System.out.println(id + ": " + ask(node, id, "count"));
          default -> {
            int goal = id.equals("job") ? 100 : ask(node, id, "").orElseThrow() + 2;
            await().atMost(DEADLINE).until(() -> ask(node, id, "").orElseThrow() >= goal);
          }
        }
      }
    }
  }

  private static CallResult<Integer> ask(RosterNode node, String id, String action) {
    return node.worker(TYPE, id).call(reply -> new Ask(action, reply), DEADLINE);
  }

  @Override
  public Integer initialState() {
    return 0;
  }

  @Override
  public Next<Integer> handle(Message message, Integer sum) {
    return Next.proceed(
        switch (message) {
          case Add(int amount) -> sum + amount;
          case Ask(String action, var reply) -> {
            if (action.equals("job")) {
              worker.startJob(Jobs.TYPE, 100);
            } else if (action.equals("calendar")) {
              worker.scheduleCron("k", "* * * * * *", ZoneOffset.UTC, MissedTicks.ALL, new Add(1));
            }
            reply.reply(sum);
            yield action.isEmpty() ? sum : sum + 1;
          }
        });
  }
}

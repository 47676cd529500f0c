package io.roster.testkit.shards;

import com.google.protobuf.ByteString;
import io.roster.core.server.Next;
import io.roster.net.codec.CodecException;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.Durability;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;

/** The user's code: appends entries to its state, and replies with all of them. */
record SimWorker(SimProcess process) implements Worker<String, SimEnvelope> {
  private static final List<WorkerType<String, SimEnvelope, String>> EXCLUSIVE =
      List.of(
          WorkerType.of(
              ShardsSim.DECLARED,
              SimWorker.class,
              String.class,
              (it, _) -> new SimWorker(it.provided(SimProcess.class))),
          WorkerType.perId(
              ShardsSim.PER_ID,
              SimWorker.class,
              it -> new SimWorker(it.provided(SimProcess.class))));
  private static final List<WorkerType<String, SimEnvelope, String>> TYPES =
      EXCLUSIVE.stream().map(it -> it.withMerge(SimWorker::union)).toList();
  private static final List<WorkerType<String, SimEnvelope, String>> PERIODIC =
      TYPES.stream()
          .map(it -> it.withDurability(new Durability.Interval(Duration.ofMillis(300))))
          .toList();
  private static final WorkerType<String, SimEnvelope, String> READER =
      secondVersionOf(TYPES.getFirst());

  static WorkerType<String, SimEnvelope, String> type(
      boolean isDeclared, ShardsSim.Plan plan, int version) {
    var mergeable = plan.holdsAnswers() ? TYPES : PERIODIC;
    var first = (plan.isExclusive() ? EXCLUSIVE : mergeable).get(isDeclared ? 0 : 1);
    return version == 1 ? first : secondVersionOf(first);
  }

  private static WorkerType<String, SimEnvelope, String> secondVersionOf(
      WorkerType<String, SimEnvelope, String> first) {
    return first.withVersion(2).withMigration(1, String.class, entries -> entries);
  }

  static String entriesOf(ByteString row) {
    try {
      return SimPorts.CODEC.decodeState(
          READER, StateSnapshot.of(RowBytes.decode(row)).orElseThrow());
    } catch (CodecException e) {
      throw new AssertionError(e);
    }
  }

  private static String union(String ours, String theirs) {
    var all = new StringBuilder(ours);
    theirs.chars().filter(entry -> ours.indexOf(entry) < 0).forEach(all::appendCodePoint);
    return all.toString();
  }

  @Override
  public String initialState() {
    return "";
  }

  @Override
  public Next<String> handle(SimEnvelope envelope, String entries) {
    String next = envelope.entry == SimEnvelope.READ ? entries : entries + envelope.entry;
    process.output(() -> envelope.reply(next));
    return Next.proceed(next);
  }
}

package io.roster.testkit.quorum;

import com.google.common.collect.Maps;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A model of the name store in a {@link LanSim}. An operation passes the member that has its name,
 * and that member's backup. So a sick member holds up the others until it is removed.
 */
final class LanStore {
  private static final int TIMEOUT_MILLIS = 3_000;
  private static final int FAILOVER_MILLIS = 400;
  private static final int JOIN_MILLIS = 1_000;
  private static final int OPERATION_BYTES = 300;

  private record Pair(LanHost from, LanHost to) {}

  private final LanSim lan;
  private final List<LanHost> members;
  private final Map<Pair, LanPipe> pipes = new HashMap<>();
  private final Map<ProcessName, StoredName> records = new HashMap<>();

  /** The stores of the nodes that take all members for dead. */
  private final Map<LanHost, Map<ProcessName, StoredName>> apart = new HashMap<>();

  private final Set<Call> calls = new LinkedHashSet<>();

  private final class Call {
    final LanHost caller;
    final StoreOperation operation;
    final Consumer<StoreAnswer> done;
    List<LanHost> path = List.of();

    Call(LanHost caller, StoreOperation operation, Consumer<StoreAnswer> done) {
      this.caller = caller;
      this.operation = operation;
      this.done = done;
    }

    void attempt() {
      int partition = operation.name().value().hashCode();
      LanHost owner = members.get(Math.floorMod(partition, members.size()));
      LanHost backup = members.get(Math.floorMod(partition + 1L, members.size()));
      path = List.of(owner, backup);
      int bytes =
          OPERATION_BYTES
              + (operation instanceof StoreOperation.Take take
                  ? take.candidate().metadata().toString().length()
                  : 0);
      send(
          caller,
          owner,
          bytes,
          () -> {
            if (members.contains(owner)) {
              StoreAnswer answer = apply(records);
              send(owner, backup, bytes, () -> send(backup, caller, bytes, () -> finish(answer)));
            }
          });
    }

    StoreAnswer apply(Map<ProcessName, StoredName> to) {
      var applied = operation.apply(Optional.ofNullable(to.get(operation.name())));
      applied.next().ifPresent(next -> to.put(operation.name(), next));
      return applied.answer();
    }

    void finish(StoreAnswer answer) {
      if (calls.remove(this)) {
        done.accept(answer);
      }
    }
  }

  LanStore(LanSim lan) {
    this.lan = lan;
    members = new ArrayList<>(lan.hosts);
  }

  void submit(LanHost caller, StoreOperation operation, Consumer<StoreAnswer> done) {
    var call = new Call(caller, operation, done);
    calls.add(call);
    if (members.stream().anyMatch(it -> it != caller && caller.gossip.isUp(it))) {
      call.attempt();
      lan.after(TIMEOUT_MILLIS, () -> call.finish(new StoreAnswer.Indeterminate("timeout")));
    } else {
      lan.after(
          1, () -> call.finish(call.apply(apart.computeIfAbsent(caller, _ -> new HashMap<>()))));
    }
  }

  /** A round trip. To a node outside the store, it takes a new connection. */
  void probe(LanHost from, LanHost to, Runnable replied) {
    if (members.contains(from) && members.contains(to)) {
      send(from, to, 0, () -> send(to, from, 0, replied));
    } else {
      new LanPipe(from, to).sendToKernel(0, () -> new LanPipe(to, from).send(() -> 0, replied));
    }
  }

  private void send(LanHost from, LanHost to, int bytes, Runnable read) {
    pipes.computeIfAbsent(new Pair(from, to), _ -> new LanPipe(from, to)).send(() -> bytes, read);
  }

  /** Call it when the nodes' opinion of {@code host} may have changed. */
  void review(LanHost host) {
    if (!lan.isTrusted(host)) {
      lan.after(FAILOVER_MILLIS, () -> remove(host));
    }
    lan.after(
        JOIN_MILLIS,
        () -> {
          if (lan.isTrusted(host) && !members.contains(host)) {
            lan.simulation.note(() -> host + " joins the store");
            members.add(host);
            disconnect(host);
          }
        });
  }

  private void remove(LanHost host) {
    if (members.remove(host)) {
      lan.simulation.note(() -> host + " is removed from the store");
      disconnect(host);
      calls.stream().filter(call -> call.path.contains(host)).forEach(Call::attempt);
    }
  }

  private void disconnect(LanHost host) {
    var broken = Maps.filterKeys(pipes, pair -> pair.from == host || pair.to == host);
    broken.values().forEach(LanPipe::close);
    broken.clear();
  }
}

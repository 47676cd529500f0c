package io.roster.node.leases.internal;

import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Members;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.node.groups.Groups;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Lists the groups of the default scope for programs outside the cluster, in order. It fails as
 * {@link NameDirectory} does. Thread-safe.
 */
public final class GroupMembers {
  /** The I/O thread reads a list below this size, because a change of threads would cost more. */
  static final int FEW = 128;

  /** The members in one reply, and in one hold of the lock of the groups. */
  static final int PART = 2_048;

  /** Of one client. */
  static final int WAITING_MAX = 4_096;

  /** With the stack of its thread. */
  private static final int WAITING_BYTES = 4 << 10;

  private final Groups groups;
  private final Certainty certainty;
  private final ListTurns turns;
  private final ByteBudget budget;

  GroupMembers(Groups groups, Certainty certainty, ListTurns turns, ByteBudget budget) {
    this.groups = groups;
    this.certainty = certainty;
    this.turns = turns;
    this.budget = budget;
  }

  /** May block. */
  public List<Pid> all(String group) {
    String name = RegistryInput.name(group).value();
    return certainty.read(
        () -> few(name, Optional.empty()).orElseGet(() -> inTurn(() -> rest(name))), doubtOf(name));
  }

  /** Runs work on a long list, which must not wait for its reader. Blocks. */
  public <T> T inTurn(Supplier<T> work) {
    return turns.take(work);
  }

  private BooleanSupplier doubtOf(String group) {
    return () -> certainty.doubtsGroup(group);
  }

  private Optional<List<Pid>> few(String group, Optional<Pid> after) {
    return Optional.of(groups.membersAfter(group, after, FEW)).filter(it -> it.size() < FEW);
  }

  private List<Pid> rest(String group) {
    var all = new ArrayList<Pid>();
    List<Pid> part;
    do {
      part = groups.membersAfter(group, Optional.ofNullable(Iterables.getLast(all, null)), PART);
      all.addAll(part);
    } while (part.size() >= PART);
    return all;
  }

  /** Serves one connection of a Java client. */
  final class OfClient {
    /** Only one list of a client waits for the node's turns, so it delays no other client much. */
    private final ListTurns own = new ListTurns(1);

    private final Allowance waiting =
        new Allowance(budget, WAITING_MAX, "waiting lists of groups of a client");

    private volatile boolean isClosed;

    /** Does not block. Encoding is most of the work, so the reply is encoded. */
    CompletableFuture<ByteString> list(RegistryRequest.Group request) {
      String name = RegistryInput.name(request.name()).value();
      Optional<RegistryReply> atOnce =
          certainty
              .readIfCertain(() -> few(name, request.after()), doubtOf(name))
              .flatMap(found -> found.<RegistryReply>map(it -> new Members(it, false)))
              .or(() -> waiting.take(WAITING_BYTES));
      if (atOnce.isPresent()) {
        return CompletableFuture.completedFuture(RegistryWire.REPLIES.encode(atOnce.get()));
      }
      Supplier<ByteString> encoded = () -> RegistryWire.REPLIES.encode(read(request));
      return CompletableFuture.supplyAsync(
              () -> certainty.read(() -> own.take(() -> inTurn(encoded)), doubtOf(name)),
              Thread::startVirtualThread)
          .whenComplete((_, _) -> waiting.giveBack(WAITING_BYTES));
    }

    private RegistryReply read(RegistryRequest.Group request) {
      if (isClosed) {
        return new Failed(RegistryReply.Problem.UNAVAILABLE, "the connection is closed");
      }
      if (!request.takesParts()) {
        return new Members(rest(request.name()), false);
      }
      List<Pid> part = groups.membersAfter(request.name(), request.after(), PART);
      return new Members(part, part.size() >= PART);
    }

    void close() {
      isClosed = true;
    }
  }
}

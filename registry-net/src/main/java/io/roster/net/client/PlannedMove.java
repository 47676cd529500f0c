package io.roster.net.client;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.time.Timers;
import io.roster.net.transport.ClientDialer.NodeConnection;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A move from a healthy node to one with fewer clients. Nothing forces it, so it is given up
 * whenever it could lose or reorder something, or takes too long. The lock of the connection guards
 * all mutable state.
 */
final class PlannedMove {
  /*
   * A cast is acknowledged while it is still on a link, so a cast through the next node could
   * overtake it. The next node may also lack names that the client has seen, and gets each
   * publication earlier or later than the old one. So the client pauses, and both nodes sync with
   * all peers. The old node's reply has the last publication that it has surely forwarded from each
   * origin. The next node had the subscriptions before that, so it forwards all later ones.
   */

  private static final Duration DIAL_MAX = Duration.ofSeconds(5);
  private static final Duration PREPARATION_MAX = Duration.ofSeconds(1);
  private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

  /** Less than half of what the queue of a subscriber takes, which gets them all at once. */
  private static final int KEPT_MAX = 4_096;

  private static final long KEPT_BYTES_MAX = 4 << 20;

  /** What a move needs of the connection. */
  interface Owner {
    long nextId();

    /** The ids of the requests of this kind that the old node has yet to answer. */
    Set<Long> unanswered(Kind kind);

    /** Runs {@code action} with the lock. */
    Timers.Scheduled after(Duration delay, Runnable action);

    /** The client stays, and handles the responses of the old node that were kept back. */
    void stay(List<Response> fromOld);

    /** The client moves. It handles the old node's publications, and then the next one's. */
    void move(List<Result.Published> fromOld, Result.Synced cut, List<Response> fromNext);
  }

  /** How a move treats a request. */
  enum Kind {
    /** The move waits for its reply, and a new one waits for the move. */
    ORDERED,
    /** The poll of the watches. It ends with the move, and a new one waits for the move. */
    POLL,
    /** A renewal or a wait for a name. Any node serves it, and it must not be late. */
    FREE;

    static Kind of(Operation operation) {
      try {
        return operation instanceof Operation.Registry(var bytes)
            ? of(RegistryWire.REQUESTS.decode(bytes))
            : ORDERED;
      } catch (WireException e) {
        throw new IllegalStateException("invariant: the client can read its own request", e);
      }
    }

    private static Kind of(RegistryRequest request) {
      return switch (request) {
        case RegistryRequest.PollAll poll -> POLL;
        case RegistryRequest.Renew renewal -> FREE;
        case RegistryRequest.RenewAll renewals -> FREE;
        case RegistryRequest.Acquire acquire when acquire.waitMillis() > 0 -> FREE;
        default -> ORDERED;
      };
    }
  }

  private enum Stage {
    DIALING,
    /** Subscribes, and waits for earlier requests. So a client with slow calls never pauses. */
    PREPARING,
    /** New requests wait, until the old node has answered the others. */
    DRAINING,
    /** Both nodes sync. What they announce meanwhile is kept back. */
    SYNCING,
    OVER
  }

  private final Owner owner;
  private final NodeConnection old;
  private final NodeId target;
  private Stage stage = Stage.DIALING;
  private @Nullable NodeConnection next;

  /** The ids of the requests that the stage waits for. */
  private final Set<Long> awaited = new HashSet<>();

  private Set<Long> polls = Set.of();
  private final List<Response> fromOld = new ArrayList<>();
  private final List<Response> fromNext = new ArrayList<>();
  private long keptBytes;
  private Result.@Nullable Synced oldSync;
  private Result.@Nullable Synced nextSync;

  PlannedMove(Owner owner, NodeConnection old, NodeId target) {
    this.owner = owner;
    this.old = old;
    this.target = target;
    giveUpAfter(DIAL_MAX, Stage.DIALING);
  }

  private void giveUpAfter(Duration time, Stage lastStage) {
    owner.after(
        time,
        () -> {
          if (stage.compareTo(lastStage) <= 0) {
            giveUp();
          }
        });
  }

  /** The address can lead to another node, such as a restarted one or a load balancer's choice. */
  void onOpen(NodeConnection opened, List<String> topics) {
    next = opened;
    if (!opened.node().equals(target)) {
      giveUp();
      return;
    }
    stage = Stage.PREPARING;
    giveUpAfter(PREPARATION_MAX, Stage.PREPARING);
    awaited.addAll(owner.unanswered(Kind.ORDERED));
    topics.forEach(topic -> ask(opened, new Operation.Listen(new ProcessName(topic), true)));
    proceed();
  }

  private void ask(NodeConnection node, Operation operation) {
    long id = owner.nextId();
    awaited.add(id);
    var request = new Request(id, operation, PAUSE_MAX.toMillis(), "");
    if (!(node.send(ClientWire.encode(request)) instanceof Sent.Queued)) {
      giveUp();
    }
  }

  /** Whether a new request must wait. It keeps three quarters of the time that it has left. */
  boolean holds(Operation operation, Duration left) {
    if (stage.compareTo(Stage.DRAINING) < 0 || Kind.of(operation) == Kind.FREE) {
      return false;
    }
    if (left.dividedBy(4).compareTo(PAUSE_MAX) < 0) {
      giveUpAfter(left.dividedBy(4), Stage.SYNCING);
    }
    return true;
  }

  /** A request to the old node has its reply, or has failed. */
  void onFinished(long id, boolean isAnswered) {
    if (!awaited.remove(id)) {
      return;
    }
    if (isAnswered) {
      proceed();
    } else {
      giveUp(); // the node may still forward it
    }
  }

  /** Returns whether the move takes this response of the old node. */
  boolean takesFromOld(Response response) {
    if (stage != Stage.SYNCING) {
      return false;
    }
    if (awaited.remove(response.id())) {
      oldSync = response.result() instanceof Result.Synced synced ? synced : null;
      proceedIf(oldSync != null);
      return true;
    }
    if (response.result() instanceof Result.Published || polls.contains(response.id())) {
      keep(fromOld, response);
      return true;
    }
    return false;
  }

  void onResponseOfNext(Response response) {
    if (!awaited.remove(response.id())) {
      keep(fromNext, response);
    } else if (stage == Stage.SYNCING) {
      nextSync = response.result() instanceof Result.Synced synced ? synced : null;
      proceedIf(nextSync != null);
    } else {
      proceedIf(response.result() instanceof Result.Delivered);
    }
  }

  private void keep(List<Response> kept, Response response) {
    kept.add(response);
    keptBytes += response.result() instanceof Result.Published it ? it.value().size() : 0;
    if (response.result() instanceof Result.Leaving
        || fromOld.size() + fromNext.size() > KEPT_MAX
        || keptBytes > KEPT_BYTES_MAX) {
      giveUp();
    }
  }

  private void proceedIf(boolean hasSucceeded) {
    if (hasSucceeded) {
      proceed();
    } else {
      giveUp();
    }
  }

  private void proceed() {
    if (stage == Stage.PREPARING && awaited.isEmpty()) {
      stage = Stage.DRAINING;
      giveUpAfter(PAUSE_MAX, Stage.SYNCING);
      awaited.addAll(owner.unanswered(Kind.ORDERED));
    }
    if (stage == Stage.DRAINING && awaited.isEmpty()) {
      stage = Stage.SYNCING;
      polls = owner.unanswered(Kind.POLL);
      ask(old, new Operation.Sync());
      ask(Objects.requireNonNull(next), new Operation.Sync());
    }
    if (stage == Stage.SYNCING && oldSync != null && nextSync != null) {
      finish(oldSync, nextSync);
    }
  }

  private void finish(Result.Synced cut, Result.Synced ofNext) {
    Map<NodeId, Long> last = cut.published();
    if (!last.keySet().equals(ofNext.published().keySet())) {
      giveUp(); // the two nodes do not reach the same peers
      return;
    }
    stage = Stage.OVER;
    var publications = new ArrayList<Result.Published>();
    for (Response response : fromOld) {
      if (response.result() instanceof Result.Published it
          && it.serial() <= last.getOrDefault(it.origin(), Long.MAX_VALUE)) {
        publications.add(it);
      }
    }
    owner.move(publications, cut, fromNext);
  }

  void giveUp() {
    if (stage != Stage.OVER) {
      stage = Stage.OVER;
      owner.stay(fromOld);
      if (next != null) {
        next.close();
      }
    }
  }
}

package io.roster.core.internal.process;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Links to processes on other nodes, indexed by node. Thread-safe.
 *
 * @see <a href="https://www.erlang.org/doc/apps/erts/erl_dist_protocol.html#link_protocol">Erlang's
 *     link protocol</a>
 */
final class RemoteLinks {

  /*
   * Both ends may link and unlink concurrently. After an unlink, an end ignores incoming Link
   * signals until it gets the acknowledgement: their sender has not seen the Unlink yet and will
   * remove the link when it does. If the end links again meanwhile, its Link follows its Unlink.
   * So both ends agree once all signals have arrived. This requires each end to update its state
   * and send atomically, or an acknowledgement could overtake its next Link. Striped locks ensure
   * that. Only the locks of cells and transport queues are taken inside them.
   *
   * A router must queue signals: one that delivers on the sender's thread can deadlock if both
   * nodes link at once.
   */

  private static final int LOCKS = 64;

  private final ProcessRuntime system;
  private final ReentrantLock[] locks = new ReentrantLock[LOCKS];
  private final ConcurrentHashMap<NodeId, Set<Ends>> linked = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Ends, Long> unlinking = new ConcurrentHashMap<>();

  private record Ends(Pid local, Pid remote) {}

  RemoteLinks(ProcessRuntime system) {
    this.system = system;
    Arrays.setAll(locks, index -> new ReentrantLock());
  }

  /** Sends a link that {@code cell} has already recorded. */
  void link(ProcessCell cell, Pid remote) {
    Pid local = cell.pid();
    var ends = new Ends(local, remote);
    boolean sent =
        locked(
            ends,
            () -> {
              add(ends);
              unlinking.remove(ends);
              return trySend(local, remote, new Signal.Link(local));
            });
    if (!sent) {
      forget(local, remote);
      system.exits.linkBroken(cell, remote, new ExitReason.NoConnection(remote.nodeName()));
    } else {
      // The process may have exited before the link was recorded, without notifying the peer.
      cell.exited().ifPresent(reason -> broken(local, remote, reason));
    }
  }

  void unlink(ProcessCell cell, Pid remote) {
    Pid local = cell.pid();
    var ends = new Ends(local, remote);
    var unused =
        locked(
            ends,
            () -> {
              if (cell.removeLink(remote)) {
                remove(ends);
                long id = system.nextId();
                unlinking.put(ends, id);
                if (!trySend(local, remote, new Signal.Unlink(local, id))) {
                  unlinking.remove(ends, id);
                }
              }
              return true;
            });
  }

  /** Removes the link of a dead local process and sends its exit signal. */
  void broken(Pid local, Pid remote, ExitReason reason) {
    forget(local, remote);
    var unused = trySend(local, remote, new Signal.Exit(local, reason, true));
  }

  void forget(Pid local, Pid remote) {
    remove(new Ends(local, remote));
  }

  SendResult linkArrived(Pid remote, Destination to) {
    ProcessCell cell = system.find(to).orElse(null);
    if (cell != null && accept(cell, remote)) {
      return SendResult.delivered();
    }
    Pid absent = to instanceof Pid pid ? pid : system.outside;
    var exit = new Signal.Exit(absent, ExitReason.noProcess(), true);
    system.exits.afterRelease(absent, () -> system.router.route(absent, remote, exit));
    return SendResult.delivered();
  }

  private boolean accept(ProcessCell cell, Pid remote) {
    var ends = new Ends(cell.pid(), remote);
    return locked(
        ends,
        () -> {
          if (unlinking.containsKey(ends)) {
            return true;
          }
          add(ends);
          boolean added = cell.addLink(remote);
          if (!added) {
            remove(ends);
          }
          return added;
        });
  }

  /** Acknowledges the unlink even if the local process is dead. */
  void unlinkArrived(Pid remote, Pid local, long id) {
    var ends = new Ends(local, remote);
    var unused =
        locked(
            ends,
            () -> {
              system.find(local).ifPresent(cell -> cell.removeLink(remote));
              remove(ends);
              return trySend(local, remote, new Signal.Unlinked(local, id));
            });
  }

  void unlinkedArrived(Pid remote, Pid local, long id) {
    unlinking.remove(new Ends(local, remote), id);
  }

  void nodeDown(NodeId node, ExitReason reason) {
    unlinking.keySet().removeIf(ends -> ends.remote.node().equals(node));
    Set<Ends> broken = linked.remove(node);
    if (broken != null) {
      for (Ends ends : broken) {
        system
            .find(ends.local)
            .ifPresent(cell -> system.exits.linkBroken(cell, ends.remote, reason));
      }
    }
  }

  /** The number of links and unacknowledged unlinks. */
  int size() {
    return linked.values().stream().mapToInt(Set::size).sum() + unlinking.size();
  }

  private boolean trySend(Pid local, Pid remote, Signal signal) {
    return system.router.route(local, remote, signal) instanceof SendResult.Delivered;
  }

  private boolean locked(Ends ends, BooleanSupplier step) {
    ReentrantLock lock = locks[Math.floorMod(ends.hashCode(), LOCKS)];
    lock.lock();
    try {
      return step.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  private void add(Ends ends) {
    linked.compute(
        ends.remote.node(),
        (key, present) -> {
          Set<Ends> all = present == null ? ConcurrentHashMap.newKeySet() : present;
          all.add(ends);
          return all;
        });
  }

  private void remove(Ends ends) {
    linked.computeIfPresent(
        ends.remote.node(),
        (key, all) -> {
          all.remove(ends);
          return all.isEmpty() ? null : all;
        });
  }
}

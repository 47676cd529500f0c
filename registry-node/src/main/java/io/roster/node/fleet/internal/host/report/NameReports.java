package io.roster.node.fleet.internal.host.report;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Lists;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.node.fleet.internal.host.ShardLinks;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.names.internal.table.WorkerNames;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Reports the workers of this node to the {@link WorkerNames} of all nodes, in batches. Confined to
 * the fleet's part, except for {@link #add}, {@link #remove}, {@link #removeMoved} and {@link
 * #reportStart}.
 */
public final class NameReports {

  private static final int NAMES_PER_FRAME = 2_000;

  /** How long to wait for the new pid of a moved worker to reach all nodes. */
  private static final Duration MOVE_DELAY = Duration.ofSeconds(2);

  /** Ends within the minute for which messages to a moved process are forwarded. */
  private static final Duration SUCCESSOR_WAIT = Duration.ofSeconds(55);

  /**
   * After so many reports without a pause, the next ones are delayed, so that they share a frame.
   */
  private static final int BURST = 50;

  private static final Duration BATCH_DELAY = Duration.ofMillis(10);

  public final WorkerNames table;

  private final ProcessSystem system;
  private final Part part;
  private final ShardLinks links;
  private final Consumer<ShardTraffic.FirstStart> onOwnStart;

  private final Queue<ProcessName> changed = new ConcurrentLinkedQueue<>();
  private final Queue<ShardTraffic.FirstStart> starts = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  /** The peers that are getting the complete list, and what is left of it. */
  private final Map<NodeId, Listing> listings = new HashMap<>();

  private long flushNanos;
  private volatile int burst;

  private record Listing(Iterator<ProcessName> rest, boolean isFirst) {}

  public NameReports(
      ProcessSystem system,
      WorkerNames table,
      Part part,
      ShardLinks links,
      Consumer<ShardTraffic.FirstStart> onOwnStart) {
    this.system = system;
    this.part = part;
    this.links = links;
    this.onOwnStart = onOwnStart;
    this.table = table;
  }

  void add(WorkerNames.Update worker) {
    table.addOwn(worker);
    onChanged(worker.name());
  }

  void remove(ProcessName name, Pid process) {
    table.removeOwn(name, process);
    onChanged(name);
  }

  /** Keeps the name of a moved process until its successor has taken it, or has exited. */
  void removeMoved(ProcessName name, Pid process, Pid successor) {
    var _ = part.timers().after(MOVE_DELAY, () -> awaitSuccessor(name, process, successor));
  }

  private void awaitSuccessor(ProcessName name, Pid process, Pid successor) {
    if (table.report(name).serial() != process.serial()) {
      var _ = part.timers().after(MOVE_DELAY, () -> remove(name, process));
      return;
    }
    ExitWatch watch = system.watchExit(successor);
    watch.whenExited(_ -> remove(name, process));
    Runnable giveUp =
        () -> {
          watch.cancel();
          remove(name, process);
        };
    var _ = part.timers().after(SUCCESSOR_WAIT, giveUp);
  }

  /** Tells all nodes of a start, after the report of the worker's name. */
  public void reportStart(ShardTraffic.FirstStart start) {
    starts.add(start);
    schedule();
  }

  private void onChanged(ProcessName name) {
    changed.add(name);
    schedule();
  }

  private void schedule() {
    if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
      if (burst < BURST) {
        part.execute(this::flush);
      } else {
        var _ = part.after(BATCH_DELAY, this::flush);
      }
    }
  }

  private void flush() {
    isScheduled.set(false);
    long now = part.nowNanos();
    burst = now - flushNanos > 5 * BATCH_DELAY.toNanos() ? 0 : Math.min(BURST, burst + 1);
    flushNanos = now;
    var outcomes = new ArrayList<ShardTraffic.FirstStart>();
    for (var start = starts.poll(); start != null; start = starts.poll()) {
      outcomes.add(start);
    }
    var updates = new ArrayList<WorkerNames.Update>();
    for (ProcessName name = changed.poll(); name != null; name = changed.poll()) {
      updates.add(table.report(name));
    }
    for (NodeId peer : links.peers) {
      for (List<WorkerNames.Update> some : Lists.partition(updates, NAMES_PER_FRAME)) {
        if (!send(peer, new ShardTraffic.Names(false, false, some))) {
          onLinkUp(peer);
          break;
        }
      }
      outcomes.forEach(outcome -> links.send(peer, outcome));
    }
    table.announceEvents();
    outcomes.forEach(onOwnStart);
  }

  /** The peer may have missed anything, and gets the complete list with the next ticks. */
  public void onLinkUp(NodeId peer) {
    listings.put(peer, new Listing(table.names().iterator(), true));
  }

  /** Returns whether a list is still being sent. */
  public boolean tick() {
    listings.keySet().retainAll(links.peers);
    List.copyOf(listings.keySet()).forEach(this::continueListing);
    return !listings.isEmpty();
  }

  /** One frame in each tick keeps the link's buffer free. */
  private void continueListing(NodeId peer) {
    Listing listing = requireNonNull(listings.remove(peer));
    var updates = new ArrayList<WorkerNames.Update>();
    while (listing.rest.hasNext() && updates.size() < NAMES_PER_FRAME) {
      WorkerNames.Update update = table.report(listing.rest.next());
      if (update.serial() != 0) {
        updates.add(update);
      }
    }
    boolean isLast = !listing.rest.hasNext();
    if (!send(peer, new ShardTraffic.Names(listing.isFirst, isLast, updates))) {
      onLinkUp(peer);
    } else if (!isLast) {
      listings.put(peer, new Listing(listing.rest, false));
    }
  }

  private boolean send(NodeId peer, ShardTraffic.Names names) {
    return links.offer(peer, Lane.control(), names) instanceof Sent.Queued;
  }
}

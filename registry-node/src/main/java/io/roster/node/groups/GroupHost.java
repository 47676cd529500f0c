package io.roster.node.groups;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.carrier.Carriers;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.groups.GroupTable.GroupId;
import io.roster.node.groups.wire.GroupChange;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link GroupTable} to processes and links. Thread-safe: callers run the table under
 * one lock.
 */
final class GroupHost implements GroupTable.Effects {

  private static final Logger LOG = LoggerFactory.getLogger(GroupHost.class);

  /** What a monitor watches: one group, or all of a scope. */
  record Watched(ProcessName scope, Optional<ProcessName> group) {}

  private final ProcessSystem system;
  private final Transport transport;
  private final GroupTable table;
  private final HeldKeys<GroupId> joined;
  private final HeldKeys<Watched> watched;
  private final SetMultimap<Watched, Pid> monitors = HashMultimap.create();
  private final ThreadFactory flushers = Carriers.threads().factory();
  private boolean isFlushPlanned;

  GroupHost(ProcessSystem system, Transport transport) {
    this.system = system;
    this.transport = transport;
    this.table = new GroupTable(system.node(), this);
    this.joined = new HeldKeys<>(system, this::exited);
    this.watched = new HeldKeys<>(system, this::demonitor);
  }

  NodeId self() {
    return system.node();
  }

  synchronized GroupResult join(GroupId key, Pid pid) {
    if (!joined.note(key, pid)) {
      return GroupResult.NOT_ALIVE;
    }
    change(key, pid, false);
    return GroupResult.OK;
  }

  synchronized GroupResult leave(GroupId key, Pid pid) {
    int count = table.count(key, pid);
    if (count == 0) {
      return GroupResult.NOT_JOINED;
    }
    if (count == 1) {
      joined.forget(key, pid);
    }
    change(key, pid, true);
    return GroupResult.OK;
  }

  private synchronized void exited(GroupId key, Pid pid) {
    for (int left = table.count(key, pid); left > 0; left--) {
      change(key, pid, true);
    }
  }

  private void change(GroupId key, Pid pid, boolean isLeave) {
    table.change(key, pid, isLeave);
    if (table.hasUnsent() && !isFlushPlanned) {
      isFlushPlanned = true;
      // It runs after the caller's turn, so a burst of changes shares a frame.
      flushers.newThread(this::flush).start();
    }
  }

  private synchronized void flush() {
    isFlushPlanned = false;
    table.flush();
  }

  synchronized <T> T read(Function<GroupTable, T> question) {
    return question.apply(table);
  }

  /** Adds a monitor, and answers {@code question} before the first event. */
  synchronized <T> T monitor(Watched what, Pid pid, Function<GroupTable, T> question) {
    system.requireHere(pid);
    if (watched.note(what, pid)) {
      monitors.put(what, pid);
    }
    return question.apply(table);
  }

  synchronized void demonitor(Watched what, Pid pid) {
    watched.forget(what, pid);
    monitors.remove(what, pid);
  }

  synchronized void linkUp(NodeId peer) {
    table.linkUp(peer);
  }

  synchronized void linkDown(NodeId peer) {
    table.linkDown(peer);
  }

  void receive(NodeId from, Frame frame) {
    try {
      var changes = GroupChange.decode(from, frame.payload());
      synchronized (this) {
        changes.forEach(change -> table.apply(from, change));
      }
    } catch (WireException e) {
      LOG.warn("groups: dropped a frame from {}: {}", from, e.getMessage());
    }
  }

  @Override
  public void send(Collection<NodeId> peers, List<GroupChange> changes) {
    var frame = new Frame(Feature.GROUPS, GroupChange.encode(changes));
    for (NodeId peer : peers) {
      var _ = transport.sendOrBreak(peer.name(), Lane.data(0), frame);
    }
  }

  @Override
  public void changed(GroupChange change) {
    if (monitors.isEmpty()) {
      return;
    }
    String scope = change.scope().value();
    String group = change.group().value();
    var pids = List.copyOf(change.pids());
    GroupEvent event =
        change.isLeave()
            ? new GroupEvent.Left(scope, group, pids)
            : new GroupEvent.Joined(scope, group, pids);
    Sets.union(
            monitors.get(new Watched(change.scope(), Optional.of(change.group()))),
            monitors.get(new Watched(change.scope(), Optional.empty())))
        .forEach(pid -> system.inform(pid, event));
  }
}

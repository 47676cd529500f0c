package io.roster.node.groups;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Sets;
import com.google.common.collect.Table;
import com.google.common.primitives.Ints;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.collection.RemoteExits;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.HeldKeys;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.machine.Host;
import io.roster.core.machine.Part;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Transport;
import io.roster.net.wire.WireException;
import io.roster.node.groups.GroupMachine.GroupId;
import io.roster.node.groups.wire.GroupChange;
import io.roster.node.names.internal.budget.NameBudget;
import io.roster.node.names.internal.table.LostNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Runs the {@link GroupMachine} under this object's lock. Inputs run on the caller's thread, so a
 * join is visible when it returns and remote changes stay in order with link events. Flushes run on
 * the part "groups".
 *
 * <p>A queue would also break two other rules: an exited process leaves its groups before its
 * monitors fire, and changes for an old link are never sent over the next one.
 */
final class GroupHost implements Scheduler {

  private static final Logger LOG = Loggers.of(GroupHost.class);

  /** What a monitor watches: one group, or all of a scope. */
  record Watched(ProcessName scope, Optional<ProcessName> group) {}

  private final ProcessSystem system;
  private final Transport transport;
  private final RemoteExits exits;
  private final GroupMachine machine;
  private final NameBudget budget;
  private final HeldKeys<GroupId> joined;
  private final HeldKeys<Watched> watched;

  /** Each flag is true until its monitor is removed. */
  private final Table<Watched, Pid, AtomicBoolean> monitors = HashBasedTable.create();

  private final Part part;
  private final Host<GroupMachine.Input, GroupMachine.Effect> host;

  GroupHost(ProcessSystem system, Transport transport) {
    this.system = system;
    this.transport = transport;
    this.exits = SignalGateway.of(system).exits();
    this.machine = new GroupMachine(system.node(), exits::contains);
    this.budget = NameBudget.of(system);
    this.part = Part.start(system, "groups");
    this.host = new Host<>(machine, this, this::perform);
    this.joined = new HeldKeys<>(system, this::exited);
    this.watched = new HeldKeys<>(system, this::demonitor);
  }

  NodeId self() {
    return system.node();
  }

  /** A link or monitor can report an exit before the member's leave arrives. */
  List<Pid> withoutExited(List<Pid> members) {
    return members.stream().anyMatch(exits::contains)
        ? members.stream().filter(it -> !exits.contains(it)).toList()
        : members;
  }

  synchronized GroupResult join(GroupId key, Pid pid) {
    Optional<String> refusal = budget.refusal(key.group(), GroupMachine.MEMBER_BYTES);
    if (refusal.isPresent()) {
      throw new IllegalStateException("cannot join " + key.group() + ": " + refusal.get());
    }
    if (!joined.add(key, pid)) {
      return GroupResult.NOT_ALIVE;
    }
    host.handle(new GroupMachine.Local(key, pid, false));
    return GroupResult.OK;
  }

  synchronized GroupResult leave(GroupId key, Pid pid) {
    int count = machine.count(key, pid);
    if (count == 0) {
      return GroupResult.NOT_JOINED;
    }
    if (count == 1) {
      joined.remove(key, pid);
    }
    host.handle(new GroupMachine.Local(key, pid, true));
    return GroupResult.OK;
  }

  private synchronized void exited(GroupId key, Pid pid) {
    for (int left = machine.count(key, pid); left > 0; left--) {
      host.handle(new GroupMachine.Local(key, pid, true));
    }
  }

  synchronized <T> T read(Function<GroupMachine, T> query) {
    return query.apply(machine);
  }

  /** Adds a monitor, and runs {@code query} before the first event. */
  synchronized <T> T monitor(Watched what, Pid pid, Function<GroupMachine, T> query) {
    system.requireHere(pid);
    what.group
        .map(it -> List.of(new GroupId(what.scope, it)))
        .orElseGet(() -> machine.keys(what.scope))
        .forEach(this::removeExited);
    if (watched.add(what, pid) && !monitors.contains(what, pid)) {
      monitors.put(what, pid, new AtomicBoolean(true));
    }
    return query.apply(machine);
  }

  /** Their own leave is then ignored, so a monitor gets no event for a member that it never had. */
  private void removeExited(GroupId key) {
    for (Pid member : machine.members(key)) {
      if (exits.contains(member)) {
        var leave = new GroupChange(key.scope(), key.group(), true, List.of(member));
        host.handle(new GroupMachine.Received(member.node(), List.of(leave)));
      }
    }
  }

  synchronized void demonitor(Watched what, Pid pid) {
    watched.remove(what, pid);
    AtomicBoolean isActive = monitors.remove(what, pid);
    if (isActive != null) {
      isActive.set(false);
    }
  }

  /** Outside programs are not told that these members are gone while they may still run. */
  synchronized void linkDown(NodeId peer) {
    LostNames lost = LostNames.ofGroups(system);
    var joinedByPeer =
        machine.keys().stream()
            .filter(key -> key.scope().value().equals(Groups.DEFAULT_SCOPE))
            .filter(key -> !machine.members(key, peer).isEmpty())
            .toList();
    if (!joinedByPeer.isEmpty()) {
      lost.forget(peer); // this link has brought a newer list
      joinedByPeer.forEach(key -> lost.add(peer, key.group().value()));
    }
    host.handle(new GroupMachine.LinkDown(peer));
  }

  synchronized void handle(GroupMachine.Input input) {
    host.handle(input);
  }

  void receive(NodeId from, Frame frame) {
    try {
      List<GroupChange> changes = GroupChange.decode(from, frame.payload());
      transport.fanOut(eventsOf(changes), () -> handle(new GroupMachine.Received(from, changes)));
    } catch (WireException e) {
      LOG.warn("groups: dropped a frame from {}: {}", from, e.getMessage());
    }
  }

  private synchronized int eventsOf(List<GroupChange> changes) {
    return monitors.isEmpty()
        ? 0
        : Ints.saturatedCast(
            changes.stream().mapToLong(it -> ofGroup(it).size() + ofScope(it).size()).sum());
  }

  private Map<Pid, AtomicBoolean> ofGroup(GroupChange change) {
    return monitors.row(new Watched(change.scope(), Optional.of(change.group())));
  }

  private Map<Pid, AtomicBoolean> ofScope(GroupChange change) {
    return monitors.row(new Watched(change.scope(), Optional.empty()));
  }

  @Override
  public void execute(Runnable task) {
    part.execute(() -> runLocked(task));
  }

  @Override
  public Scheduled after(Duration delay, Runnable task) {
    return part.after(delay, () -> runLocked(task));
  }

  @Override
  public long nowNanos() {
    return part.nowNanos();
  }

  private synchronized void runLocked(Runnable task) {
    task.run();
  }

  private void perform(GroupMachine.Effect effect) {
    switch (effect) {
      case GroupMachine.Notify(var change, long addedBytes) -> {
        budget.countGroup(change.group(), addedBytes);
        notifyMonitors(change);
      }
      case GroupMachine.Send(var peers, var changes) -> {
        var frame = new Frame(Feature.GROUPS, GroupChange.encode(changes));
        for (NodeId peer : peers) {
          var _ = transport.sendOrBreak(peer.name(), Lane.data(0), frame);
        }
      }
    }
  }

  private void notifyMonitors(GroupChange change) {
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
    var ofGroup = ofGroup(change);
    var ofScope = ofScope(change);
    for (Pid pid : Sets.union(ofGroup.keySet(), ofScope.keySet())) {
      var causes = Stream.of(ofGroup.get(pid), ofScope.get(pid)).filter(Objects::nonNull).toList();
      system.inform(
          pid, new MonitorEvent(event, () -> causes.stream().anyMatch(AtomicBoolean::get)));
    }
  }
}

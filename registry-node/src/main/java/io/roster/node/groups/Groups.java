package io.roster.node.groups;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import com.google.common.collect.Maps;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.KeyRange;
import io.roster.node.groups.GroupHost.Watched;
import io.roster.node.groups.GroupMachine.GroupId;
import io.roster.node.groups.internal.GroupSize;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Named groups of processes across the connected nodes. Thread-safe; no method waits for another
 * node.
 *
 * <p>Local changes are visible immediately, remote ones shortly after. A process leaves all groups
 * when it exits. Group and scope names follow the rules of {@link ProcessName}.
 *
 * <p>When a link goes down, each node drops the other's members. They exchange their members again
 * when they reconnect.
 *
 * @see <a href="https://www.erlang.org/doc/apps/kernel/pg.html">pg</a>
 */
public final class Groups {

  static final String DEFAULT_SCOPE = "default";

  private final GroupHost host;
  private final ProcessName scope;

  private Groups(GroupHost host, String scope) {
    this.host = host;
    this.scope = new ProcessName(scope);
  }

  /** Starts on a transport that has no links yet. Returns the scope {@code default}. */
  public static Groups start(ProcessSystem system, Transport transport) {
    var host = new GroupHost(system, transport);
    transport.onFrames(Feature.GROUPS, host::receive);
    transport.onLinks(
        Transport.LinkListener.of(
            peer -> host.handle(new GroupMachine.LinkUp(peer)), host::linkDown));
    return new Groups(host, DEFAULT_SCOPE);
  }

  /** Returns another scope, which is an independent set of groups. */
  public Groups scope(String name) {
    return new Groups(host, name);
  }

  /** The scopes that have members, sorted. */
  public List<String> scopes() {
    return ImmutableList.copyOf(scopes(KeyRange.ALL));
  }

  /**
   * Adds a process of this node. A process that joins twice is a member twice.
   *
   * @throws IllegalStateException if names, leases and groups fill the smallest heap of the cluster
   */
  public GroupResult join(String group, Pid pid) {
    return pid.node().equals(host.self()) ? host.join(key(group), pid) : GroupResult.NOT_LOCAL;
  }

  /** Undoes one join. */
  public GroupResult leave(String group, Pid pid) {
    return pid.node().equals(host.self()) ? host.leave(key(group), pid) : GroupResult.NOT_LOCAL;
  }

  /** The members on all nodes, unordered. */
  public List<Pid> members(String group) {
    return host.withoutExited(host.read(table -> table.members(key(group))));
  }

  /** The members on this node, unordered. */
  public List<Pid> localMembers(String group) {
    return host.read(table -> table.members(key(group), host.self()));
  }

  /** The groups that have members, sorted. */
  public List<String> groups() {
    return ImmutableList.copyOf(groups(KeyRange.ALL));
  }

  /**
   * @hidden Internal: the groups in the range of {@code firstScope}, which may be empty, and then
   *     those with its prefix in all later scopes.
   */
  public Iterator<GroupSize> sizesFrom(String firstScope, KeyRange range) {
    var whole = new KeyRange(range.prefix(), "");
    var later =
        Iterators.concat(
            Iterators.transform(
                scopes(new KeyRange("", firstScope)), it -> scope(it).sizes(whole)));
    return firstScope.isEmpty() ? later : Iterators.concat(scope(firstScope).sizes(range), later);
  }

  /**
   * @hidden Internal: the next {@code limit} members in order, and the repeats of the last one.
   */
  public List<Pid> membersAfter(String group, Optional<Pid> after, int limit) {
    GroupId key = key(group);
    return host.read(table -> table.membersAfter(key, after, limit));
  }

  /**
   * Sends {@code pid}, a process of this node, one {@link GroupEvent} for every change of {@code
   * group}.
   *
   * @return the members before the first event
   */
  public List<Pid> monitor(String group, Pid pid) {
    return host.monitor(watched(group), pid, table -> table.members(key(group)));
  }

  /** Like {@link #monitor}, for all groups of this scope. */
  public Map<String, List<Pid>> monitorScope(Pid pid) {
    return host.monitor(
        new Watched(scope, Optional.empty()),
        pid,
        table -> Maps.toMap(groups(), group -> table.members(key(group))));
  }

  /** Removes the monitor, and its events that {@code pid} has not yet received. */
  public void demonitor(String group, Pid pid) {
    host.demonitor(watched(group), pid);
  }

  /** Like {@link #demonitor}, for the monitor of {@link #monitorScope}. */
  public void demonitorScope(Pid pid) {
    host.demonitor(new Watched(scope, Optional.empty()), pid);
  }

  private Iterator<String> scopes(KeyRange range) {
    return range.in(first -> host.read(table -> table.scopeFrom(first)));
  }

  private Iterator<String> groups(KeyRange range) {
    return range.in(first -> host.read(table -> table.groupFrom(scope, first)));
  }

  private Iterator<GroupSize> sizes(KeyRange range) {
    var sizes = Iterators.transform(groups(range), it -> host.read(table -> table.size(key(it))));
    return Iterators.filter(sizes, it -> it.members() > 0);
  }

  private GroupId key(String group) {
    return new GroupId(scope, new ProcessName(group));
  }

  private Watched watched(String group) {
    return new Watched(scope, Optional.of(new ProcessName(group)));
  }
}

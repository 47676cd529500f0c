package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.StreamMessage;
import io.roster.net.membership.wire.StreamMessage.Known;
import io.roster.net.membership.wire.StreamMessage.Row;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Syncs views over streams (push-pull): digests, then versions, then the differing entries.
 *
 * <p>The extra sync after joins waits until they have ended, because it would otherwise send whole
 * views while rumors still spread. It uses two members, because one may have missed the same rumor.
 */
final class Sync {

  private static final int SYNCS_MAX = 4;
  private static final int PROBES_PER_SYNC = 4;

  private final Context context;
  private final View view;
  private final Streams streams;
  private boolean isSettling;
  private long joinedAtNanos;

  Sync(Context context, View view, Streams streams) {
    this.context = context;
    this.view = view;
    this.streams = streams;
  }

  /** Starts a sync unless too many are running. */
  void with(InetSocketAddress peer) {
    open(peer, new StreamMessage.Compare(context.own(), context.table.digest()));
  }

  /** The periodic sync. Large clusters sync less often, because each sync costs more. */
  void next() {
    double factor = Math.max(1, Math.ceil(Math.log(context.table.upCount()) / Math.log(2) - 5) + 1);
    context.afterAbout(
        Duration.ofNanos((long) (context.options.syncInterval().toNanos() * factor)), this::next);
    withAny(1);
  }

  /**
   * Syncs once more after the last join. A node can miss one of many simultaneous rumors, and the
   * periodic sync is rare in a large cluster. While members still join, views always differ.
   */
  void afterJoin() {
    joinedAtNanos = context.nowNanos;
    var settling = context.options.settling();
    if (!isSettling && context.options.has(Extension.SETTLING)) {
      isSettling = true;
      context.after(settling, this::settled);
    }
  }

  private void settled() {
    long left = joinedAtNanos + context.options.settling().toNanos() - context.nowNanos;
    if (left > 0) {
      context.after(Duration.ofNanos(left), this::settled);
    } else {
      isSettling = false;
      // One stream may fail, and one member may have missed the same rumor.
      withAny(2);
    }
  }

  private void withAny(int members) {
    context.table.pick(members, member -> member.state() == MemberState.ALIVE).stream()
        .map(Member::gossipAddress)
        .forEach(this::with);
  }

  /** A member without UDP gets no rumors, not even its own accusation, so sync with it often. */
  void insteadOfRumors(Member member) {
    if (member.state() == MemberState.SUSPECT || context.random.nextInt(PROBES_PER_SYNC) == 0) {
      with(member.gossipAddress());
    }
  }

  /** Requests one entry. The digest does not cover addresses. */
  void about(NodeName name, InetSocketAddress peer) {
    open(peer, new StreamMessage.WhoIs(name));
  }

  private void open(InetSocketAddress peer, StreamMessage first) {
    if (streams.syncs() < SYNCS_MAX
        && !streams.syncing(peer)
        && !peer.equals(context.own().gossipAddress())
        && !context.leaving) {
      streams.open(new Streams.ForSync(peer), peer, first);
    }
  }

  void compare(long stream, StreamMessage.Compare message) {
    if (message.self().id().equals(context.self)
        && message.self().gossipAddress().equals(context.own().gossipAddress())) {
      context.emit(new GossipEffect.Close(stream));
      return;
    }
    var twin = winningTwin(message.self());
    if (twin.isPresent()) {
      // Digests and versions would not reveal the twin.
      var row = List.of(known(twin.get()));
      streams.write(stream, new StreamMessage.Rows(context.self, row, List.of()), true);
      return;
    }
    if (message.digest().equals(context.table.digest())) {
      streams.write(stream, new StreamMessage.Same(), true);
    } else {
      var rows = new ArrayList<Row>(context.table.size());
      context.table.forEach(
          member -> rows.add(new Row(member.id(), member.state(), member.version())));
      streams.write(stream, new StreamMessage.Versions(context.self, rows), false);
    }
    view.merge(message.self(), 0);
  }

  private Optional<Member> winningTwin(Member peer) {
    return context
        .table
        .get(peer.id())
        .filter(entry -> entry.isUp() && Precedence.outranks(entry, peer));
  }

  void versions(long stream, StreamMessage.Versions message) {
    Map<NodeName, Row> theirs = new HashMap<>(message.rows().size() * 2);
    var wants = new LinkedHashSet<NodeName>();
    // Request no more entries than the table can hold.
    int wantsMax = context.options.membersMax();
    for (Row row : message.rows()) {
      theirs.put(row.id().name(), row);
      var entry = context.table.get(row.id().name());
      boolean newer = entry.isEmpty() || Precedence.compare(entry.get(), row) < 0;
      if (newer && wants.size() < wantsMax) {
        wants.add(row.id().name());
      }
    }
    var rows = new ArrayList<Known>();
    context.table.forEach(
        member -> {
          var row = theirs.get(member.id().name());
          if (row == null || Precedence.compare(member, row) > 0) {
            rows.add(known(member));
          }
        });
    streams.write(stream, new StreamMessage.Rows(context.self, rows, List.copyOf(wants)), false);
  }

  void rows(long stream, StreamMessage.Rows message) {
    if (stream < 0) {
      var wanted = new ArrayList<Known>();
      // Ignore duplicate names.
      for (NodeName name : new LinkedHashSet<>(message.wants())) {
        context.table.get(name).ifPresent(member -> wanted.add(known(member)));
      }
      streams.write(stream, new StreamMessage.Rows(context.self, wanted, List.of()), true);
    } else {
      streams.close(stream);
    }
    for (Known known : message.rows()) {
      view.merge(known.member(), known.downMillis());
    }
  }

  void whoIs(long stream, NodeName name) {
    streams.write(
        stream,
        new StreamMessage.ThisIs(context.table.get(name).map(List::of).orElse(List.of())),
        true);
  }

  void thisIs(long stream, StreamMessage.ThisIs message) {
    boolean asked = streams.isOpen(stream);
    streams.close(stream);
    if (asked) {
      message.latest().forEach(member -> view.merge(member, 0));
    }
  }

  private Known known(Member member) {
    long since = context.table.downSinceNanos().getOrDefault(member.id().name(), context.nowNanos);
    return new Known(member, Math.max(0, (context.nowNanos - since) / 1_000_000));
  }
}

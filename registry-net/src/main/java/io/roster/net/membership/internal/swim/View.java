package io.roster.net.membership.internal.swim;

import io.roster.core.identity.NodeName;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.wire.Rumor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Applies rumors about other members to the table. Ignores outdated ones ({@link Precedence}).
 *
 * <p>A reported death is verified first. After a split each side reports the other dead, and
 * neither may lose its own members.
 */
final class View {
  static final int VERIFIERS = 10;

  private final Context context;
  private final LocalMember local;
  private final Suspicions suspicions;

  /** The version of a member's stored metadata, if it is older than the member's entry. */
  private final Map<NodeName, Long> metadataVersions = new HashMap<>();

  private final BiConsumer<NodeName, Prober.Check> prober;
  private final Consumer<Member> onJoin;

  View(
      Context context,
      LocalMember local,
      Suspicions suspicions,
      BiConsumer<NodeName, Prober.Check> prober,
      Consumer<Member> onJoin) {
    this.context = context;
    this.local = local;
    this.suspicions = suspicions;
    this.prober = prober;
    this.onJoin = onJoin;
  }

  /** Applies a full entry. {@code downMillis} is how long the member has been down, or zero. */
  void merge(Member update, long downMillis) {
    if (update.id().name().equals(context.self.name())) {
      local.merge(update);
      return;
    }
    var known = context.table.get(update.id().name());
    if (known.isEmpty()) {
      if (context.table.size() < context.options.membersMax()
          && (update.isUp() || !isExpired(downMillis))) {
        adopt(update, downMillis);
      }
      return;
    }
    var entry = known.get();
    if (update.id().incarnation() > entry.id().incarnation()) {
      replace(entry, update, downMillis);
    } else if (update.id().equals(entry.id())) {
      mergeSameIncarnation(entry, update);
    }
  }

  /** Nodes forget a member at different times. One that has done so must not learn it again. */
  private boolean isExpired(long downMillis) {
    return downMillis >= context.options.forgetAfter().toMillis();
  }

  /** Returns true if the refutation cannot be applied because this node lacks the metadata. */
  boolean refuted(Rumor.Refuted update) {
    var name = update.about().name();
    if (name.equals(context.self.name())) {
      local.refuted(update);
      return false;
    }
    var known = context.table.get(name);
    if (known.isEmpty()) {
      return context.table.size() < context.options.membersMax();
    }
    var entry = known.get();
    if (!entry.id().equals(update.about())) {
      return entry.id().incarnation() < update.about().incarnation();
    }
    if (entry.state() == MemberState.LEFT || entry.version() >= update.version()) {
      return false;
    }
    if (metadataVersion(entry) < update.since()) {
      return true;
    }
    alive(entry, entry.with(MemberState.ALIVE, update.version()), update);
    return false;
  }

  void accused(Rumor.Accused update) {
    if (update.about().name().equals(context.self.name())) {
      local.accused(update);
      return;
    }
    var known = context.table.get(update.about());
    if (known.isEmpty() || known.get().state() == MemberState.LEFT) {
      return;
    }
    var entry = known.get();
    switch (update.state()) {
      case ALIVE -> {
        // The codec rejects this state.
      }
      case SUSPECT -> {
        if (update.version() < entry.version()) {
          return;
        }
        if (entry.state() == MemberState.ALIVE
            && context.contacts.areDoubtful(update.accusers(), context.nowNanos)) {
          prober.accept(entry.id().name(), Prober.Check.verify(update, false));
        } else {
          suspect(entry, update.version(), update.accusers());
        }
      }
      case DEAD -> {
        if (update.version() >= entry.version()) {
          verifyDeath(entry, update, true);
        }
      }
      case LEFT -> leave(entry, update.version());
    }
  }

  /** This node's probe failed. Earlier accusers count too, because they will not confirm again. */
  void unanswered(Member target, List<Rumor> accusation) {
    context
        .table
        .get(target.id())
        .filter(Member::isUp)
        .ifPresent(entry -> suspect(entry, entry.version(), accusers(entry, accusation)));
  }

  private List<NodeName> accusers(Member entry, List<Rumor> accusation) {
    var accusers = new ArrayList<NodeName>();
    accusers.add(context.self.name());
    for (Rumor rumor : accusation) {
      if (rumor instanceof Rumor.Accused accused
          && accused.about().equals(entry.id())
          && accused.version() >= entry.version()) {
        accusers.addAll(accused.accusers());
      }
    }
    return accusers;
  }

  /** This node found the port closed. */
  void refused(Member target) {
    context.table.get(target.id()).filter(Member::isUp).ifPresent(this::declareDead);
  }

  void suspicionTimedOut(NodeName name) {
    context.table.get(name).ifPresent(this::declareDead);
  }

  void forget(NodeName name) {
    metadataVersions.remove(name);
    suspicions.forget(name);
  }

  private void adopt(Member update, long downMillis) {
    context.table.put(update, context.nowNanos - downMillis * 1_000_000);
    if (update.state() == MemberState.ALIVE) {
      metadataVersions.remove(update.id().name());
    } else {
      // The sender may also have outdated metadata.
      metadataVersions.put(update.id().name(), 0L);
    }
    if (update.isUp()) {
      context.announce(new MemberEvent.Up(update));
      context.spread(new Rumor.Told(update));
      onJoin.accept(update);
    }
    if (update.state() == MemberState.SUSPECT) {
      suspicions.begin(update, List.of());
    }
  }

  private void replace(Member entry, Member update, long downMillis) {
    suspicions.end(entry.id().name());
    if (entry.isUp()) {
      var gone = entry.with(MemberState.DEAD, entry.version());
      // Update the table first: a listener must not find the old incarnation still up.
      context.table.put(gone, context.nowNanos);
      context.announce(new MemberEvent.Down(gone));
    }
    context.rumors.drop(entry.id().name());
    adopt(update, downMillis);
  }

  private void mergeSameIncarnation(Member entry, Member update) {
    if (!update.gossipAddress().equals(entry.gossipAddress())) {
      if (update.state() == MemberState.LEFT) {
        // A leave ends the incarnation for both twins.
        leave(entry, update.version());
      } else if (Precedence.outranks(update, entry) && entry.state() != MemberState.LEFT) {
        replace(entry, update, 0);
      }
      return;
    }
    if (Precedence.compare(update, entry) <= 0) {
      return;
    }
    switch (update.state()) {
      case ALIVE -> alive(entry, update, new Rumor.Told(update));
      case SUSPECT -> {
        if (update.version() > entry.version()) {
          long content = metadataVersion(entry);
          var alive = update.with(MemberState.ALIVE, update.version());
          alive(entry, alive, new Rumor.Told(alive));
          metadataVersions.put(update.id().name(), content);
        }
        context
            .table
            .get(update.id().name())
            .ifPresent(now -> suspect(now, update.version(), List.of()));
      }
      case DEAD ->
          verifyDeath(
              entry,
              new Rumor.Accused(
                  update.id(), update.version(), MemberState.DEAD, List.of(context.self.name())),
              false);
      case LEFT -> leave(entry, update.version());
    }
  }

  private void alive(Member entry, Member update, Rumor rumor) {
    suspicions.end(entry.id().name());
    metadataVersions.remove(entry.id().name());
    context.table.put(update, 0);
    context.spread(rumor);
    if (entry.state() != MemberState.ALIVE) {
      context.contacts.troubled(entry.id().name(), context.nowNanos);
    }
    switch (entry.state()) {
      case DEAD, LEFT -> {
        context.announce(new MemberEvent.Up(update));
        onJoin.accept(update);
      }
      case SUSPECT -> {
        context.announce(new MemberEvent.Refuted(update));
        updated(entry, update);
      }
      case ALIVE -> updated(entry, update);
    }
  }

  private void updated(Member entry, Member update) {
    if (!entry.metadata().equals(update.metadata())) {
      context.announce(new MemberEvent.Updated(update));
    }
  }

  private void suspect(Member entry, long version, List<NodeName> accusers) {
    var name = entry.id().name();
    keepMetadataVersion(entry, version);
    var others = accusers.stream().filter(accuser -> !accuser.equals(name)).toList();
    switch (entry.state()) {
      case ALIVE -> {
        var suspect = entry.with(MemberState.SUSPECT, version);
        context.table.put(suspect, 0);
        context.contacts.troubled(name, context.nowNanos);
        context.announce(new MemberEvent.Suspected(suspect));
        suspicions.begin(suspect, others);
        if (!others.contains(context.self.name())) {
          maybeVerify(name);
        }
      }
      case SUSPECT -> {
        if (version > entry.version()) {
          var suspect = entry.with(MemberState.SUSPECT, version);
          context.table.put(suspect, 0);
          suspicions.begin(suspect, others);
          return;
        }
        suspicions.confirm(entry, others);
      }
      case DEAD, LEFT -> {
        // Only the member itself can end these states.
      }
    }
  }

  private void keepMetadataVersion(Member entry, long accusedVersion) {
    if (accusedVersion > entry.version()) {
      metadataVersions.putIfAbsent(entry.id().name(), entry.version());
    }
  }

  private long metadataVersion(Member entry) {
    return metadataVersions.getOrDefault(entry.id().name(), entry.version());
  }

  /**
   * A few receivers of a new suspicion probe the suspect. Only trusted members count, so each side
   * of a split has the full number of verifiers.
   */
  private void maybeVerify(NodeName name) {

    int trusted = context.table.trustedCount() + 1;
    if (context.options.has(Extension.VERIFIERS) && context.random.nextInt(trusted) < VERIFIERS) {
      prober.accept(name, Prober.Check.ROUTINE);
    }
  }

  /** Verifies a reported death with a probe that carries the accusation. */
  private void verifyDeath(Member entry, Rumor.Accused update, boolean withStream) {
    long version = update.version();
    keepMetadataVersion(entry, version);
    if (entry.isUp() && !context.options.has(Extension.DEATHS)) {
      declareDead(entry.with(entry.state(), version));
      return;
    }
    switch (entry.state()) {
      case ALIVE -> prober.accept(entry.id().name(), Prober.Check.verify(update, withStream));
      case SUSPECT -> {
        // The local timeout still applies: it started at about the same time on all nodes.
        suspect(entry, version, withStream ? update.accusers() : List.of());
        prober.accept(entry.id().name(), Prober.Check.verify(update, withStream));
      }
      case DEAD -> {
        if (version > entry.version()) {
          context.table.put(
              entry.with(MemberState.DEAD, version),
              context.table.downSinceNanos().getOrDefault(entry.id().name(), context.nowNanos));
        }
      }
      case LEFT -> {}
    }
  }

  private void declareDead(Member entry) {
    if (!entry.isUp()) {
      return;
    }
    var accusers = suspicions.end(entry.id().name());
    var dead = entry.with(MemberState.DEAD, entry.version());
    context.table.put(dead, context.nowNanos);
    context.spread(
        new Rumor.Accused(
            dead.id(),
            dead.version(),
            MemberState.DEAD,
            accusers.isEmpty() ? List.of(context.self.name()) : accusers));
    context.announce(new MemberEvent.Down(dead));
  }

  private void leave(Member entry, long version) {
    if (entry.state() == MemberState.LEFT) {
      return;
    }
    suspicions.end(entry.id().name());
    var left = entry.with(MemberState.LEFT, Math.max(version, entry.version()));
    context.table.put(left, context.nowNanos);
    context.spread(
        new Rumor.Accused(left.id(), left.version(), MemberState.LEFT, List.of(left.id().name())));
    if (entry.isUp()) {
      context.announce(new MemberEvent.Down(left));
    }
  }
}

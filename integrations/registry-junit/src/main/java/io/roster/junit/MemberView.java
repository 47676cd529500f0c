package io.roster.junit;

import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.internal.ListenerQueue;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.Membership;
import io.roster.net.membership.NodeMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Replaces gossip: the cluster tells each node what it sees. Roster's listeners run on the loop.
 */
final class MemberView implements Membership {

  private final Executor inbox;
  private final Runnable onMetadata;
  private final Map<NodeName, Member> known = new ConcurrentSkipListMap<>();
  private final List<Listener> listeners = new ArrayList<>();
  private volatile Member self;
  private volatile Supplier<Executor> threads = () -> Runnable::run;

  /** {@code onMetadata} runs on the loop after this node has changed its metadata. */
  MemberView(Member self, Executor inbox, Runnable onMetadata) {
    this.self = self;
    this.inbox = inbox;
    this.onMetadata = onMetadata;
    known.put(self.id().name(), self);
  }

  /**
   * Notifies the listeners if {@code member} is new or has changed. Call it on the loop, and {@link
   * #lose} an earlier incarnation first.
   */
  void see(Member member) {
    Member before = known.get(member.id().name());
    if (before == null || !before.isUp()) {
      publish(new MemberEvent.Up(member));
    } else if (!before.equals(member)) {
      publish(new MemberEvent.Updated(member));
    }
  }

  /** Notifies the listeners if a member of that name was up. Call it on the loop. */
  void lose(NodeName name, MemberState state) {
    member(name)
        .filter(Member::isUp)
        .ifPresent(up -> publish(new MemberEvent.Down(up.with(state, up.version()))));
  }

  private void publish(MemberEvent event) {
    known.put(event.member().id().name(), event.member());
    listeners.forEach(listener -> inbox.execute(() -> listener.on(event)));
  }

  @Override
  public Member self() {
    return self;
  }

  @Override
  public List<Member> members() {
    return List.copyOf(known.values());
  }

  @Override
  public Optional<Member> member(NodeName name) {
    return Optional.ofNullable(known.get(name));
  }

  /** Later listeners are the application's, and get their own threads, as with gossip. */
  void onStarted(ProcessSystem system) {
    threads = () -> ListenerQueue.of(system, "member listener");
  }

  @Override
  public void subscribe(Listener subscriber) {
    Executor thread = threads.get();
    Listener listener = event -> thread.execute(() -> subscriber.on(event));
    inbox.execute(
        () -> {
          listeners.add(listener);
          members().stream().filter(Member::isUp).map(MemberEvent.Up::new).forEach(listener::on);
        });
  }

  @Override
  public synchronized void updateMetadata(UnaryOperator<NodeMetadata> change) {
    Member old = self;
    self =
        new Member(
            old.id(),
            old.gossipAddress(),
            old.state(),
            old.version() + 1,
            change.apply(old.metadata()));
    inbox.execute(onMetadata);
  }
}

package io.roster.node.names;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.collection.KeyedListeners;
import io.roster.core.internal.log.Loggers;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.PrefixIndex;
import io.roster.node.names.internal.table.UpdateListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;

/** The listeners for name events. Thread-safe. */
final class Watches {

  private static final Logger LOG = Loggers.of(Watches.class);

  private final KeyedListeners<ProcessName, NameEvent.Listener> byName = new KeyedListeners<>();
  private final List<NameEvent.Listener> all = new CopyOnWriteArrayList<>();
  private final PrefixIndex<NameEvent.Listener> byPrefix = new PrefixIndex<>();

  NameEvent.Subscription add(ProcessName name, NameEvent.Listener listener) {
    return byName.add(name, listener)::run;
  }

  NameEvent.Subscription addToAll(NameEvent.Listener listener) {
    all.add(listener);
    return () -> all.remove(listener);
  }

  /** The listener gets no events of locks. */
  NameEvent.Subscription addToPrefix(String prefix, NameEvent.Listener listener) {
    return byPrefix.add(prefix, listener)::run;
  }

  void changed(ProcessName name, Optional<Pid> before, Optional<Pid> now) {
    if (before.isEmpty()) {
      now.ifPresent(owner -> deliver(new NameEvent.Registered(name, owner)));
    } else if (now.isEmpty()) {
      deliver(new NameEvent.Unregistered(name, before.get()));
    } else if (!before.equals(now)) {
      deliver(new NameEvent.Moved(name, before.get(), now.get()));
    }
  }

  /** Marks a listener that also gets a {@code Registered} event for a raised epoch. */
  interface OfTokens extends NameEvent.Listener {}

  /**
   * Reports other metadata or a raised epoch of the same owner. The holder of a lease learns of the
   * latter as of an update.
   */
  void changedClaim(Claim before, Claim now, Predicate<Claim> isLeased) {
    if (!before.owner().equals(now.owner())) {
      return;
    }
    boolean isRaised = before.epoch() != now.epoch();
    boolean isUpdate =
        !before.metadata().equals(now.metadata()) || (isRaised && isLeased.test(now));
    if (isRaised || isUpdate) {
      var event = new NameEvent.Registered(now.name(), now.owner());
      forEachListener(
          now.name(),
          listener -> {
            if (isUpdate && listener instanceof UpdateListener.Separate updates) {
              deliver(it -> updates.onUpdate(it.name()), event);
            } else if ((isUpdate && listener instanceof UpdateListener)
                || listener instanceof OfTokens) {
              deliver(listener, event);
            }
          });
    }
  }

  private void deliver(NameEvent event) {
    forEachListener(event.name(), listener -> deliver(listener, event));
  }

  private static void deliver(NameEvent.Listener listener, NameEvent event) {
    try {
      listener.on(event);
    } catch (RuntimeException e) {
      LOG.warn("name {}: a listener failed", event.name(), e);
    }
  }

  private void forEachListener(ProcessName name, Consumer<NameEvent.Listener> action) {
    byName.forEach(name, action);
    all.forEach(action);
    if (!Claim.isLock(name)) {
      byPrefix.forEach(name.value(), action);
    }
  }
}

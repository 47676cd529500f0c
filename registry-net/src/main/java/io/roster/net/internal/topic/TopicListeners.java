package io.roster.net.internal.topic;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.primitives.Primitives;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClientMessage.Result.Published;
import io.roster.worker.TopicSubscription;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The subscribers of one node or client that are not processes, by topic. Thread-safe and
 * non-blocking. Publishing runs no code of the application.
 */
public final class TopicListeners implements AutoCloseable {

  /** The number of topics that one client can subscribe to. */
  public static final int CLIENT_TOPICS_MAX = 10_000;

  private static final Logger LOG = Loggers.of(TopicListeners.class);

  /** Runs on the publisher's thread or an I/O thread, and must not block. */
  public interface Listener {

    void onPublished(Published publication);

    /** Gets a message that is only for this node, and has not been encoded. */
    default void onLocal(Object message) {}
  }

  final ProcessSystem system;
  private final ByteBudget budget;

  /** A set changes only within an atomic update of its entry, and is never empty. */
  private final Map<String, Set<Listener>> byTopic = new ConcurrentHashMap<>();

  private final LogLimit warnings = LogLimit.everySeconds(10);
  private volatile Consumer<String> onChange = topic -> {};
  private volatile boolean isClosed;

  private TopicListeners(ProcessSystem system, ByteBudget budget) {
    this.system = system;
    this.budget = budget;
  }

  public static TopicListeners of(ProcessSystem system) {
    var budget = ByteBudget.of(system);
    return system.extension(TopicListeners.class, () -> new TopicListeners(system, budget));
  }

  /** See {@link io.roster.worker.Workers#subscribe}. */
  public <T> TopicSubscription subscribe(
      String topic, MessageTypes types, Class<T> type, Consumer<? super T> callback) {
    var unused = new ProcessName(topic);
    requireNonNull(callback, "expected a callback, got: null");
    checkState(!isClosed, "cannot subscribe to %s: %s is closed", topic, system.node().name());
    var queue = new CallbackQueue<>(this, topic, types, Primitives.wrap(type), callback);
    add(topic, queue);
    return queue;
  }

  public ByteBudget budget() {
    return budget;
  }

  /** Idempotent. */
  public void add(String topic, Listener listener) {
    byTopic.compute(
        topic,
        (key, known) -> {
          Set<Listener> all = known == null ? ConcurrentHashMap.newKeySet(1) : known;
          all.add(listener);
          return all;
        });
    onChange.accept(topic);
  }

  public void remove(String topic, Listener listener) {
    byTopic.computeIfPresent(
        topic, (key, all) -> all.remove(listener) && all.isEmpty() ? null : all);
    onChange.accept(topic);
  }

  public boolean has(String topic) {
    return byTopic.containsKey(topic);
  }

  /** A view of the number of listeners of each topic. */
  public Map<String, Integer> counts() {
    return Maps.transformValues(byTopic, Set::size);
  }

  /** {@code only} gets each topic that has listeners now, and then each whose listeners change. */
  public void onChange(Consumer<String> only) {
    onChange = only;
    byTopic.keySet().forEach(only);
  }

  public void publish(Published publication) {
    for (Listener listener : byTopic.getOrDefault(publication.topic(), Set.of())) {
      listener.onPublished(publication);
    }
  }

  public void publishLocally(String topic, Object message) {
    for (Listener listener : byTopic.getOrDefault(topic, Set.of())) {
      listener.onLocal(message);
    }
  }

  /** Logs each {@code problem}, which must be a constant, at most once in ten seconds. */
  public void warn(String topic, String problem, @Nullable Throwable cause) {
    if (warnings.allows(problem)) {
      LOG.atWarn().setCause(cause).log("{}: topic {}: {}", system.node().name(), topic, problem);
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Stops all callbacks. Does not wait for those that are running. */
  @Override
  public void close() {
    isClosed = true;
  }
}

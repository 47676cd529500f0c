package io.roster.net.client;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.cache.CacheBuilder;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.worker.TopicSubscription;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Keeps the entry node subscribed to the topics that have a callback on this client. Thread-safe:
 * the lock of the connection guards all mutable state, so requests leave in the order of changes.
 */
final class ClientTopics {
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(10);

  /** Longer than the wait for a confirmation, so that {@code Unknown} means a lost connection. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int ORIGINS_MAX = 4096;

  private final ClientConnection connection;
  private final TopicListeners listeners;
  private final Set<String> topics = new HashSet<>();

  /*
   * A publication can reach the next entry node after the previous one has already forwarded it.
   * So the client drops the serial numbers up to the highest that it had from the same origin on
   * earlier connections. All of those were published before it subscribed again.
   */
  private final Map<NodeId, Long> highest =
      CacheBuilder.newBuilder().maximumSize(ORIGINS_MAX).<NodeId, Long>build().asMap();
  private Map<NodeId, Long> highestBefore = Map.of();

  ClientTopics(ClientConnection connection, TopicListeners listeners) {
    this.connection = connection;
    this.listeners = listeners;
  }

  /** Subscribes the entry node for {@code local}, which is closed if that fails. */
  TopicSubscription subscribe(String topic, TopicSubscription local) {
    TopicSubscription subscription =
        () -> {
          local.close();
          connection.locked(() -> release(topic));
        };
    try {
      var confirmed = new CompletableFuture<Result>();
      connection.locked(() -> acquire(topic, confirmed));
      await(topic, confirmed);
      return subscription;
    } catch (RuntimeException e) {
      subscription.close();
      throw e;
    }
  }

  private void acquire(String topic, CompletableFuture<Result> confirmed) {
    String refusal = connection.refusal().orElse("");
    checkState(refusal.isEmpty(), "cannot subscribe to %s: %s", topic, refusal);
    checkState(
        topics.size() < TopicListeners.CLIENT_TOPICS_MAX || topics.contains(topic),
        "cannot subscribe to %s: a client can have at most %s topics",
        topic,
        TopicListeners.CLIENT_TOPICS_MAX);
    topics.add(topic);
    var unused = request(topic).thenAccept(confirmed::complete);
  }

  private static void await(String topic, CompletableFuture<Result> confirmed) {
    String failed = "cannot subscribe to " + topic + ": ";
    try {
      switch (confirmed.get(CONFIRM_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        case Result.Delivered delivered -> {}
        case Result.Failure(CallFailure.NotSent notSent, var code) -> {
          // Not connected. The next connection subscribes.
        }
        case Result.Failure(CallFailure.Unknown unknown, var code) -> {
          // The connection was lost. The next connection subscribes.
        }
        case Result other -> throw new IllegalStateException(failed + RosterClient.problem(other));
      }
    } catch (TimeoutException | ExecutionException e) {
      throw new IllegalStateException(failed + "the node did not reply in time", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(failed + "interrupted", e);
    }
  }

  private void release(String topic) {
    if (!listeners.has(topic) && topics.remove(topic)) {
      update(topic);
    }
  }

  /** Called with the lock, before any other request is sent on the new connection. */
  void onConnected() {
    highestBefore = Map.copyOf(highest);
    List.copyOf(topics).forEach(this::update);
  }

  List<String> all() {
    return List.copyOf(topics);
  }

  /** Called with the lock. The next connection has the topics, and continues after {@code cut}. */
  void onMoved(Result.Synced cut) {
    cut.published().forEach((origin, serial) -> highest.merge(origin, serial, Math::max));
    highestBefore = Map.copyOf(highest);
  }

  private void update(String topic) {
    var unused =
        request(topic)
            .thenAccept(
                result -> {
                  if (result
                      instanceof Result.Failure(CallFailure.Overloaded overloaded, var code)) {
                    connection.after(RETRY_DELAY, () -> update(topic));
                  }
                });
  }

  private CompletableFuture<Result> request(String topic) {
    var change = new Operation.Listen(new ProcessName(topic), topics.contains(topic));
    return connection.request(change, REQUEST_TIMEOUT, "");
  }

  /** Called with the lock, only for the current connection. */
  void onPublished(Result.Published publication) {
    long serial = publication.serial();
    if (serial > highestBefore.getOrDefault(publication.origin(), 0L)) {
      highest.merge(publication.origin(), serial, Math::max);
      listeners.publish(publication);
    }
  }
}

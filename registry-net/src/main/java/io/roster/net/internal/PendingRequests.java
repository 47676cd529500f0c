package io.roster.net.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The requests that wait for a reply from a peer, by id. Each ends once, on the thread that
 * completes or abandons it. The owner limits their number and sets their timeouts. Thread-safe.
 *
 * <p>Add a request before checking that its peer is up, so that the peer's loss cannot miss it.
 */
public final class PendingRequests<P, R> {

  private final Map<Long, Request<P, R>> requests = new ConcurrentHashMap<>();
  private final AtomicLong lastId = new AtomicLong();

  public record Call<R>(long id, CompletableFuture<R> result) {}

  private record Request<P, R>(P peer, Supplier<R> noReply, Consumer<R> onReply) {}

  /** Returns the id. {@code noReply} gives the result of the request if it is abandoned. */
  public long add(P peer, Supplier<R> noReply, Consumer<R> onReply) {
    long id = lastId.incrementAndGet();
    requests.put(id, new Request<>(peer, noReply, onReply));
    return id;
  }

  public Call<R> add(P peer, R noReply) {
    var result = new CompletableFuture<R>();
    return new Call<>(add(peer, () -> noReply, result::complete), result);
  }

  public void complete(long id, R reply) {
    var request = requests.remove(id);
    if (request != null) {
      request.onReply.accept(reply);
    }
  }

  public void abandon(long id) {
    var request = requests.remove(id);
    if (request != null) {
      request.onReply.accept(request.noReply.get());
    }
  }

  public void abandonAll() {
    requests.keySet().forEach(this::abandon);
  }

  /** The requests to {@code peer}, oldest first. */
  public List<Long> idsOf(P peer) {
    return requests.entrySet().stream()
        .filter(it -> it.getValue().peer.equals(peer))
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}

package io.roster.net.internal.dns;

import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.internal.carrier.ContextLoader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;

/**
 * Resolves a fixed set of names in the background, and remembers the last answers. Thread-safe.
 *
 * <p>Each name has at most one lookup at a time. It runs on a platform thread, because the system's
 * resolver would occupy a carrier of virtual threads.
 */
public final class HostLookups<N> {

  /** Finds all addresses of a name. May block for any time. */
  @FunctionalInterface
  public interface Source<N> {
    List<InetSocketAddress> find(N name) throws IOException;
  }

  private final Source<N> source;
  private final ThreadFactory threads;
  private final Map<N, CompletableFuture<List<InetSocketAddress>>> running =
      new ConcurrentHashMap<>();
  private final Map<N, List<InetSocketAddress>> last = new ConcurrentHashMap<>();

  public HostLookups(String threadName, Source<N> source) {
    this.source = source;
    threads =
        ContextLoader.current().threads(Thread.ofPlatform().daemon().name(threadName).factory());
  }

  /** Asks the system's resolver. Blocks. */
  public static List<InetSocketAddress> ofSystem(InetSocketAddress name) throws IOException {
    return Stream.of(InetAddress.getAllByName(name.getHostString()))
        .map(ip -> new InetSocketAddress(ip, name.getPort()))
        .toList();
  }

  /** Starts a lookup, or joins the one that is running. The result may never complete. */
  public CompletableFuture<List<InetSocketAddress>> start(N name) {
    var result = new CompletableFuture<List<InetSocketAddress>>();
    var earlier = running.putIfAbsent(name, result);
    if (earlier != null) {
      return earlier;
    }
    threads.newThread(() -> run(name, result)).start();
    return result;
  }

  private void run(N name, CompletableFuture<List<InetSocketAddress>> result) {
    try {
      var found = List.copyOf(source.find(name));
      last.put(name, found);
      running.remove(name);
      result.complete(found);
    } catch (IOException | RuntimeException e) {
      running.remove(name);
      result.completeExceptionally(e);
    }
  }

  /**
   * Looks all names up, and returns their last answers. Blocks until all lookups have ended, or
   * {@code patience} has passed and one of them has found an address.
   */
  public List<InetSocketAddress> findAll(List<N> names, Duration patience) {
    var lookups = names.stream().map(this::start).toList();
    var done = new CountDownLatch(lookups.size());
    for (var lookup : lookups) {
      var unused = lookup.whenComplete((addresses, error) -> done.countDown());
    }
    boolean isEnough = false;
    while (!isEnough) {
      isEnough =
          Uninterruptibles.awaitUninterruptibly(done, patience)
              || lookups.stream().anyMatch(HostLookups::hasAddress);
    }
    return names.stream().flatMap(name -> last(name).stream()).distinct().toList();
  }

  private static boolean hasAddress(CompletableFuture<List<InetSocketAddress>> lookup) {
    return lookup.state() == Future.State.SUCCESS && !lookup.resultNow().isEmpty();
  }

  /** The answer of the last lookup that succeeded; empty if none has. */
  public List<InetSocketAddress> last(N name) {
    return last.getOrDefault(name, List.of());
  }
}

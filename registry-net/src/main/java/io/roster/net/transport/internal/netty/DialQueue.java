package io.roster.net.transport.internal.netty;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * Makes the clients of one JVM take turns at TLS handshakes. Hundreds at once would share the
 * processors until all time out. Each address has its own line, so a silent node delays no dial to
 * another. Thread-safe.
 */
final class DialQueue {

  static final DialQueue OF_THIS_JVM = new DialQueue();

  static final int RUNNING_MAX = 8;

  /** The running dials come first. A client dials an address once in each search for a node. */
  private final ListMultimap<InetSocketAddress, Runnable> lines = ArrayListMultimap.create();

  /** Runs {@code dial} now, or on the thread that makes room for it. */
  void add(InetSocketAddress address, Runnable dial) {
    synchronized (this) {
      lines.put(address, dial);
      if (lines.get(address).size() > RUNNING_MAX) {
        return;
      }
    }
    dial.run();
  }

  /** Ends the turn or the wait of a dial, if it still has one. */
  void remove(InetSocketAddress address, Runnable dial) {
    Runnable next;
    synchronized (this) {
      List<Runnable> line = lines.get(address);
      int place = line.indexOf(dial);
      if (!line.remove(dial) || place >= RUNNING_MAX || line.size() < RUNNING_MAX) {
        return;
      }
      next = line.get(RUNNING_MAX - 1);
    }
    next.run();
  }
}

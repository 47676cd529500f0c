package io.roster.node.raftregistry.internal;

import static io.roster.node.leases.internal.protocol.LeaseReplies.PENDING;

import io.roster.net.wire.RegistryReply;
import io.roster.node.leases.internal.message.LeaseKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Logs the large batches of Java clients, one command for each. While the log is behind, they wait
 * here, and all waiting renewals of a lease become one. {@code RegistryService} limits their bytes.
 */
final class BulkRenewals {

  /** Further batches wait while the log has so many renewals of this node. */
  static final int SENT_MAX = 4_096;

  /**
   * Many renewals can be the load that delays them. A late reply still counts, while repeats would
   * add to that load.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RenewalBatches log;
  private List<Request> waiting = new ArrayList<>();
  private int sent;

  private record Request(List<LeaseKey> keys, Consumer<List<RegistryReply>> then) {}

  BulkRenewals(RenewalBatches log) {
    this.log = log;
  }

  void add(List<LeaseKey> keys, Consumer<List<RegistryReply>> then) {
    if (sent < SENT_MAX || log.isCutOff()) {
      send(keys, then);
    } else {
      waiting.add(new Request(keys, then));
    }
  }

  private void send(List<LeaseKey> keys, Consumer<List<RegistryReply>> then) {
    sent += keys.size();
    log.propose(
        keys,
        TIMEOUT,
        replies -> {
          sent -= replies.size();
          if (sent < SENT_MAX && !waiting.isEmpty()) {
            sendWaiting();
          }
          then.accept(replies);
        });
  }

  /** The log replies in order, so a request finds the results that it shares with earlier ones. */
  private void sendWaiting() {
    List<Request> requests = waiting;
    waiting = new ArrayList<>();
    Map<LeaseKey, RegistryReply> results = new HashMap<>();
    for (Request request : requests) {
      var unsent = new ArrayList<LeaseKey>();
      for (LeaseKey key : request.keys) {
        if (results.putIfAbsent(key, PENDING) == null) {
          unsent.add(key);
        }
      }
      send(
          unsent,
          replies -> {
            for (int i = 0; i < unsent.size(); i++) {
              results.put(unsent.get(i), replies.get(i));
            }
            request.then.accept(
                request.keys.stream().map(it -> results.getOrDefault(it, PENDING)).toList());
          });
    }
  }
}

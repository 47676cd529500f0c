package io.roster.node.fleet.internal.host.delivery;

import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.pace.LogLimit;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.host.ShardLoop;
import io.roster.node.fleet.internal.host.routing.Envelopes;
import io.roster.node.fleet.internal.host.storage.StoreLanes;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.groups.wire.Publication;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.slf4j.Logger;

/**
 * Passes this node's publications to the workers whose rows have the topic, running or not. All
 * that is published to a topic during one search shares the next. Thread-safe.
 */
public final class StoredTopics {

  private static final Logger LOG = Loggers.of(StoredTopics.class);

  private static final int WAITING_MAX = 10_000;
  private static final long WAITING_BYTES_MAX = 64 << 20;
  private static final int PAGE = 1_000;

  private final ByteBudget budget;
  private final Backlog backlog;
  private final ShardLoop loop;
  private final StoreLanes lanes;
  private final MailTransport mailTransport;
  private final LogLimit warnings = LogLimit.everySeconds(10);

  /** Whether a registered type has topics. */
  private volatile boolean isUsed;

  // Guarded by this.
  private final SequencedMap<String, List<Packed>> waiting = new LinkedHashMap<>();
  private int count;
  private long bytes;
  private boolean isBusy;

  public StoredTopics(
      ShardLoop loop, StoreLanes lanes, MailTransport mailTransport, ByteBudget budget) {
    this.budget = budget;
    backlog = budget.open("subscriber", () -> "stored subscriptions");
    this.loop = loop;
    this.lanes = lanes;
    this.mailTransport = mailTransport;
  }

  public void onRegistered(WorkerType<?, ?, ?> type) {
    if (type.traits().topics().isPresent()) {
      isUsed = true;
    }
  }

  public void onPublished(Publication publication) {
    if (!isUsed) {
      return;
    }
    var message = new Packed(publication.type(), publication.value().toByteArray());
    synchronized (this) {
      if (count >= WAITING_MAX || bytes >= WAITING_BYTES_MAX || !backlog.hasRoom(message.bytes())) {
        backlog.onRefused();
        budget.countDropped();
        if (warnings.allows()) {
          LOG.warn(
              "topic {}: dropped a publication for stored subscribers: {} wait",
              publication.topic(),
              count);
        }
        return;
      }
      waiting.computeIfAbsent(publication.topic(), _ -> new ArrayList<>()).add(message);
      count++;
      backlog.add(message.bytes());
      bytes += message.bytes();
      if (isBusy) {
        return;
      }
      isBusy = true;
    }
    loop.execute(this::next);
  }

  private void next() {
    Map.Entry<String, List<Packed>> batch;
    synchronized (this) {
      batch = waiting.pollFirstEntry();
      isBusy = batch != null;
      if (batch == null) {
        return;
      }
      count -= batch.getValue().size();
      bytes -= batch.getValue().stream().mapToLong(Packed::bytes).sum();
    }
    search(batch.getKey(), batch.getValue(), "");
  }

  /** The lane delays a repeat after a failure. */
  private void search(String topic, List<Packed> messages, String after) {
    int limit = Math.clamp(WAITING_MAX / messages.size(), 1, PAGE);
    var _ =
        lanes
            .search(store -> store.labelled(Labels.topic(topic), after, limit))
            .whenComplete(
                (page, failure) -> {
                  if (failure != null) {
                    search(topic, messages, after);
                  } else {
                    deliver(topic, messages, page, page.size() == limit);
                  }
                });
  }

  private void deliver(
      String topic, List<Packed> messages, List<ProcessName> page, boolean hasMore) {
    List<Envelopes.Address> ids = page.stream().map(mailTransport::addressOfId).toList();
    for (Envelopes.Address id : ids) {
      messages.forEach(it -> mailTransport.cast(id, new MailMessage.Notice(topic, it)));
    }
    if (hasMore) {
      mailTransport.poke(ids, () -> search(topic, messages, page.getLast().value()));
    } else {
      backlog.release(messages.stream().mapToLong(Packed::bytes).sum());
      next();
    }
  }
}

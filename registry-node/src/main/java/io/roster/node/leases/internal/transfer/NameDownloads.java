package io.roster.node.leases.internal.transfer;

import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Delivered;
import io.roster.node.leases.internal.message.LeaseMessage.Piece;
import io.roster.node.leases.internal.message.LeaseMessage.Want;
import io.roster.node.leases.internal.message.LeaseVersion;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.message.NameVersions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The records whose names this node is getting from one peer. What has arrived is never asked for
 * again.
 */
public final class NameDownloads {
  private final Consumer<LeaseMessage> send;
  private final Map<LeaseKey, Download> active = new LinkedHashMap<>();
  private final List<Runnable> awaitingIdle = new ArrayList<>();
  private long lastId;

  private record Download(long id, Map<LeaseVersion, LeasedName> names) {}

  public NameDownloads(Consumer<LeaseMessage> send) {
    this.send = send;
  }

  public boolean isActive(LeaseKey key) {
    return active.containsKey(key);
  }

  public boolean isIdle() {
    return active.isEmpty();
  }

  /** Asks for all but the {@code known} names, which it keeps because the record may change. */
  public void start(LeaseKey key, Iterable<LeasedName> known) {
    var download = new Download(++lastId, new LinkedHashMap<>());
    known.forEach(name -> download.names.put(name.version(), name));
    active.put(key, download);
    send.accept(new Want(key, download.id, NameVersions.of(download.names.keySet())));
  }

  /** The names so far of each record. */
  public Map<LeaseKey, Collection<LeasedName>> unfinished() {
    var names = new LinkedHashMap<LeaseKey, Collection<LeasedName>>();
    active.forEach((key, download) -> names.put(key, download.names.values()));
    return names;
  }

  /** Call it when messages may have been lost in either direction. */
  public void resume() {
    unfinished().forEach(this::start);
  }

  public void received(Piece piece) {
    find(piece.key(), piece.id())
        .ifPresent(it -> piece.names().forEach(name -> it.names.put(name.version(), name)));
  }

  /** {@code merge} gets exactly the names that the peer had when it sent {@code end}. */
  public void received(Delivered end, Consumer<List<LeasedName>> merge) {
    find(end.key(), end.id())
        .ifPresent(
            download -> {
              active.remove(end.key());
              download.names.keySet().removeAll(end.gone().toSet());
              merge.accept(List.copyOf(download.names.values()));
              runIfIdle();
            });
  }

  /** Runs {@code task} as soon as no record is incomplete. */
  public void whenIdle(Runnable task) {
    awaitingIdle.add(task);
    runIfIdle();
  }

  private void runIfIdle() {
    while (active.isEmpty() && !awaitingIdle.isEmpty()) {
      awaitingIdle.removeFirst().run();
    }
  }

  private Optional<Download> find(LeaseKey key, long id) {
    return Optional.ofNullable(active.get(key)).filter(it -> it.id == id);
  }
}

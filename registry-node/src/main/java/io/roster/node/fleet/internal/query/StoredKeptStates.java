package io.roster.node.fleet.internal.query;

import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.node.fleet.KeptStates;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.host.limit.Freeze;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.WorkerType;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The states that a split has set aside, read from the store. Thread-safe. */
public record StoredKeptStates(StoreReader reader, WorkerTypes types, Freeze freeze)
    implements KeptStates {

  private static final int KEPT_MAX = 10_000;

  @Override
  public List<KeptState> list() {
    return reader.readIfJoined(store -> store.kept(KEPT_MAX), List.<Kept.Summary>of()).stream()
        .map(
            it ->
                new KeptState(
                    it.name(),
                    it.id(),
                    it.node(),
                    Instant.ofEpochMilli(it.sinceMillis()),
                    it.bytes()))
        .toList();
  }

  @Override
  public Optional<Object> read(ProcessName worker, String id) throws CodecException {
    Kept kept =
        reader.read(store -> store.findKept(worker, id), Optional.<Kept>empty()).orElse(null);
    if (kept == null) {
      return Optional.empty();
    }
    WorkerType<?, ?, ?> type = types.get(kept.type());
    if (type == null) {
      throw new IllegalStateException(
          "expected a node with the type of worker %s (%s), got: %s"
              .formatted(worker, kept.type(), types.aliases()));
    }
    StateSnapshot state = StateSnapshot.of(RowBytes.decode(kept.state())).orElse(null);
    return Optional.of(state == null ? "deleted" : types.codec().decodeStoredForm(type, state));
  }

  @Override
  public boolean discard(ProcessName worker, String id) {
    freeze.requireOff("discard a state of worker " + worker);
    return reader.change(store -> store.discard(worker, id));
  }
}

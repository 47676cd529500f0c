package io.roster.node.fleet.internal.activation;

import com.google.protobuf.ByteString;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.internal.Traits;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the {@linkplain RowBytes#view view} of a row in step with its state. It is part of the row,
 * so exports carry it, and a node that does not know it drops it instead of leaving it stale.
 * Confined to the worker's process.
 */
@SuppressWarnings("ReferenceEquality") // what has not changed is the same instance
final class StateView<S> {

  private final WorkerLoop<S> worker;
  private ByteString bytes;
  private @Nullable StateSnapshot source;

  StateView(WorkerLoop<S> worker, ByteString stored) {
    this.worker = worker;
    bytes = stored;
  }

  ByteString bytes() {
    return bytes;
  }

  /**
   * Follows the server's state. One that is still as it was {@code loaded} keeps its view, so a
   * read writes nothing.
   */
  void follow(@Nullable StateSnapshot loaded) {
    StateSnapshot state = worker.server.good();
    if (state == null || state == source) {
      return;
    }
    source = state;
    boolean mayStay =
        loaded != null
            && (!bytes.isEmpty() || worker.isFrozen())
            && state.isSame(loaded, worker.type);
    if (!mayStay) {
      derive(() -> worker.server.state().orElseThrow());
    }
  }

  /** Needs no server. */
  Answer fill(StateSnapshot state) {
    ByteString before = bytes;
    derive(() -> worker.ports.codec().decodeState(worker.type, state));
    if (bytes == before) {
      // The row may be from a time when the database had no column for its view.
      worker.activation.demand(RowWriter.Demand.REWRITE);
    } else {
      worker.send(() -> worker.activation.demand(RowWriter.Demand.FLUSH));
    }
    return bytes.isEmpty()
        ? Answer.MISSING
        : json().isEmpty() ? new Answer(Answer.Kind.WAIT, 0) : Answer.DONE;
  }

  private void derive(Callable<S> state) {
    Traits.View<S> view = worker.type.traits().view().orElse(null);
    if (view == null) {
      bytes = ByteString.EMPTY;
      return;
    }
    String json = jsonOf(view, state);
    if (bytes.isEmpty() || !json().equals(ByteString.copyFromUtf8(json))) {
      bytes = ByteString.copyFromUtf8(worker.ports.clocks().wall().millis() + " " + json);
    }
  }

  private ByteString json() {
    for (int i = 0; i < bytes.size(); i++) {
      if (bytes.byteAt(i) == ' ') {
        return bytes.substring(i + 1);
      }
    }
    return ByteString.EMPTY;
  }

  /** Empty if it fails: a report must not stop the work that it reports on. */
  private String jsonOf(Traits.View<S> view, Callable<S> state) {
    try {
      return worker.ports.codec().views().write(view.derive().apply(state.call()));
    } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
      worker
          .ports
          .warnings()
          .warnOnce(
              worker.type.alias(),
              "view",
              () ->
                  "roster_states has NULL for the state of %s, and maybe of others: %s; correct the function of withView, and run 'roster workers fill-view'"
                      .formatted(worker.activation.name(), e));
      return "";
    }
  }
}

package io.roster.node.fleet.internal.activation;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.WorkerType;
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

  private final ProcessName name;
  private final WorkerType<S, ?, ?> type;
  private final ActivationPorts ports;
  private ByteString bytes;
  private @Nullable StateSnapshot source;

  StateView(ProcessName name, WorkerType<S, ?, ?> type, ActivationPorts ports, ByteString stored) {
    this.name = name;
    this.type = type;
    this.ports = ports;
    bytes = stored;
  }

  ByteString bytes() {
    return bytes;
  }

  /**
   * Follows the server's state. One that is still as it was {@code loaded} keeps its view, so a
   * read writes nothing.
   */
  void follow(UserServer<S, ?, ?> server, @Nullable StateSnapshot loaded) {
    StateSnapshot state = server.good();
    if (state == null || state == source) {
      return;
    }
    source = state;
    boolean mayStay =
        loaded != null
            && (!bytes.isEmpty() || ports.limits().isFrozen())
            && state.isSame(loaded, type);
    if (!mayStay) {
      derive(() -> server.state().orElseThrow());
    }
  }

  /** Returns whether the view has changed. Needs no server. */
  boolean fill(StateSnapshot state) {
    ByteString before = bytes;
    derive(() -> ports.codec().decodeState(type, state));
    return bytes != before;
  }

  Answer answerToFill() {
    return bytes.isEmpty()
        ? Answer.MISSING
        : json().isEmpty() ? new Answer(Answer.Kind.WAIT, 0) : Answer.DONE;
  }

  private void derive(Callable<S> state) {
    Traits.View<S> view = type.traits().view().orElse(null);
    if (view == null) {
      bytes = ByteString.EMPTY;
      return;
    }
    String json = jsonOf(view, state);
    if (bytes.isEmpty() || !json().equals(ByteString.copyFromUtf8(json))) {
      bytes = ByteString.copyFromUtf8(ports.clocks().wall().millis() + " " + json);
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
      return ports.codec().views().write(view.derive().apply(state.call()));
    } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
      ports
          .warnings()
          .warnOnce(
              type.alias(),
              "view",
              () ->
                  "roster_states has NULL for the state of %s, and maybe of others: %s; correct the function of withView, and run 'roster workers fill-view'"
                      .formatted(name, e));
      return "";
    }
  }
}

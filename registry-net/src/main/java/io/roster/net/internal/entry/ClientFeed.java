package io.roster.net.internal.entry;

import io.roster.core.server.CallFailure;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.ClientPort.ClientSession;
import io.roster.net.transport.Sent;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.ClientWire;
import java.util.HashSet;
import java.util.Set;

/** Forwards the publications of its topics to one client. Thread-safe and non-blocking. */
final class ClientFeed implements TopicListeners.Listener {
  private final ClientSession session;
  private final TopicListeners listeners;

  /** Guarded by this. */
  private final Set<String> topics = new HashSet<>();

  ClientFeed(ClientSession session, TopicListeners listeners) {
    this.session = session;
    this.listeners = listeners;
  }

  synchronized Result subscribe(String topic) {
    if (topics.size() >= TopicListeners.CLIENT_TOPICS_MAX && !topics.contains(topic)) {
      return new Result.Failure(new CallFailure.Overloaded(null, topics.size()));
    }
    topics.add(topic);
    listeners.add(topic, this);
    return new Result.Delivered();
  }

  synchronized Result unsubscribe(String topic) {
    topics.remove(topic);
    listeners.remove(topic, this);
    return new Result.Delivered();
  }

  synchronized void unsubscribeAll() {
    topics.forEach(topic -> listeners.remove(topic, this));
    topics.clear();
  }

  @Override
  public void onPublished(Result.Published publication) {
    Sent sent = session.sendLeavingRoom(ClientWire.encode(new Response(0, publication)));
    if (sent instanceof Sent.Overloaded) {
      listeners.budget().countDropped();
      listeners.warn(
          publication.topic(), "dropped a publication: the send buffer of a client is full", null);
    } else if (sent instanceof Sent.TooLarge) {
      listeners.warn(
          publication.topic(), "dropped a publication that is too large for a client", null);
    }
  }
}

package io.roster.node.groups;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.core.registry.DuplicateRegistry;
import io.roster.core.registry.RegistryListener;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.decode.Decoded;
import io.roster.net.internal.decode.MessageDecoder;
import io.roster.net.internal.decode.MessageDecoder.Source;
import io.roster.net.internal.remote.RemoteReport;
import io.roster.net.internal.topic.TopicListeners;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.net.wire.ClientMessage.Result.Published;
import io.roster.net.wire.WireException;
import io.roster.node.common.internal.KeyRange;
import io.roster.node.groups.internal.PublicationTap;
import io.roster.node.groups.internal.TopicSize;
import io.roster.node.groups.wire.Publication;
import io.roster.worker.TopicSubscription;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Publishes messages to the subscribers of a topic on all connected nodes. Thread-safe and
 * non-blocking.
 *
 * <p>A subscriber receives a message at most once, in order with the publisher's other signals. It
 * misses the message if its mailbox is full. One copy is sent per node. Topic names follow the
 * rules of {@link ProcessName}.
 *
 * @see <a href="https://hexdocs.pm/phoenix_pubsub/Phoenix.PubSub.html">Phoenix.PubSub</a>
 */
public final class Topics {

  /*
   * Every publication goes to every node, although most may discard it. Sending only to nodes with
   * subscribers would lose messages that are published just after a subscription.
   */

  private final ProcessSystem system;
  private final Transport transport;
  private final MessageTypes types;
  private final MessageDecoder decoder;
  private final PublicationTap tap;
  private final DuplicateRegistry<String, Boolean> subscribers;
  private final TopicListeners listeners;

  /** The topics with subscribers. Publishing does not use it. */
  private final NavigableSet<String> sorted = new ConcurrentSkipListSet<>();

  private Topics(ProcessSystem system, Transport transport, MessageTypes types) {
    this.system = system;
    this.transport = transport;
    this.types = types;
    this.decoder = MessageDecoder.of(system);
    this.tap = PublicationTap.of(system);
    this.subscribers = new DuplicateRegistry<>(system);
    this.listeners = TopicListeners.of(system);
  }

  public static Topics start(ProcessSystem system, Transport transport, MessageTypes types) {
    var topics = new Topics(system, transport, types);
    topics.listeners.onChange(topics::index);
    topics.subscribers.listen(
        new RegistryListener<>() {
          @Override
          public void registered(String topic, Pid pid, Boolean value) {
            topics.index(topic);
          }

          @Override
          public void unregistered(String topic, Pid pid) {
            topics.index(topic);
          }
        });
    transport.onFrames(Feature.TOPICS, topics::receive);
    return topics;
  }

  /** Subscribes a local process until it exits. Takes effect immediately. Idempotent. */
  public GroupResult subscribe(String topic, Pid pid) {
    var _ = new ProcessName(topic);
    if (!pid.node().equals(system.node())) {
      return GroupResult.NOT_LOCAL;
    }
    return !subscribers.values(topic, pid).isEmpty() || subscribers.register(topic, pid, true)
        ? GroupResult.OK
        : GroupResult.NOT_ALIVE;
  }

  /** Subscribes a callback. See {@link io.roster.worker.Workers#subscribe}. */
  public <T> TopicSubscription subscribe(
      String topic, Class<T> type, Consumer<? super T> callback) {
    return listeners.subscribe(topic, types, type, callback);
  }

  public GroupResult unsubscribe(String topic, Pid pid) {
    if (!pid.node().equals(system.node())) {
      return GroupResult.NOT_LOCAL;
    }
    return subscribers.unregister(topic, pid) ? GroupResult.OK : GroupResult.NOT_JOINED;
  }

  /** How many processes, callbacks and clients of this node subscribe to each topic. */
  public SortedMap<String, Integer> subscriptions() {
    var counts = new TreeMap<String, Integer>();
    subscriptions(KeyRange.ALL).forEachRemaining(it -> counts.put(it.topic(), it.subscribers()));
    return counts;
  }

  /**
   * @hidden Internal: reads the live table, in order.
   */
  public Iterator<TopicSize> subscriptions(KeyRange range) {
    Iterator<String> topics = range.in(first -> Optional.ofNullable(sorted.ceiling(first)));
    return Iterators.filter(
        Iterators.transform(topics, it -> new TopicSize(it, count(it))),
        it -> it.subscribers() > 0);
  }

  private int count(String topic) {
    return subscribers.count(topic) + listeners.counts().getOrDefault(topic, 0);
  }

  /** Checks again after a change, because another thread may have changed the count meanwhile. */
  private void index(String topic) {
    boolean isUsed = count(topic) > 0;
    boolean hasChanged = isUsed ? sorted.add(topic) : sorted.remove(topic);
    if (hasChanged && isUsed != (count(topic) > 0)) {
      index(topic);
    }
  }

  /** Sends {@code message} to all subscribers. */
  public PublishResult publish(String topic, Object message) {
    return broadcast(topic, message, Pid.outside(system.node()));
  }

  /** Sends {@code message} to all subscribers except the calling process. */
  public PublishResult publishToOthers(String topic, Object message) {
    return broadcast(topic, message, system.self());
  }

  /** Sends {@code message}, whose type need not be registered, to the subscribers on this node. */
  public void publishLocally(String topic, Object message) {
    ProcessRuntime.of(system).sendOrHold(message, () -> listeners.publishLocally(topic, message));
    var _ = subscribers.publish(topic, message);
  }

  private PublishResult broadcast(String topic, Object message, Pid except) {
    var _ = new ProcessName(topic);
    Encoded encoded;
    try {
      encoded = types.encode(message);
    } catch (CodecException e) {
      return new PublishResult.NotEncodable(String.valueOf(e.getMessage()));
    }
    long publisher = system.self().serial();
    var result = new AtomicReference<@Nullable PublishResult>();
    // A worker delays all its output until its state is stored.
    ProcessRuntime.of(system)
        .sendOrHold(
            encoded,
            () -> {
              PublishResult sent =
                  tap.numbered(serial -> sendToPeers(publisher, topic, encoded, serial));
              if (!result.compareAndSet(null, sent)) {
                onUnseen(topic, sent);
              }
            });
    var _ = subscribers.publish(topic, message, except);
    result.compareAndSet(null, new PublishResult.Published());
    return requireNonNull(result.get());
  }

  private void onUnseen(String topic, PublishResult result) {
    if (result instanceof PublishResult.Partial(var missed)) {
      missed.values().stream()
          .filter(Sent.Overloaded.class::isInstance)
          .forEach(_ -> listeners.budget().onDropped("topic " + topic));
    }
  }

  private PublishResult sendToPeers(long publisher, String topic, Encoded encoded, long serial) {
    var publication = new Publication(topic, encoded.type(), encoded.value(), serial, publisher);
    notifyListeners(system.node(), publication);
    tap.onPublished(publication);
    var frame = new Frame(Feature.TOPICS, publication.encode());
    var missed = new HashMap<NodeName, Sent>();
    for (NodeId peer : transport.peers()) {
      Sent sent = transport.send(peer.name(), Lane.data(publisher), frame);
      if (!(sent instanceof Sent.Queued)) {
        missed.put(peer.name(), sent);
      }
    }
    return missed.isEmpty()
        ? new PublishResult.Published()
        : new PublishResult.Partial(Map.copyOf(missed));
  }

  private void notifyListeners(NodeId origin, Publication it) {
    listeners.publish(new Published(it.topic(), it.type(), it.value(), origin, it.serial()));
  }

  private void receive(NodeId from, Frame frame) {
    try {
      var published = Publication.decode(frame.payload());
      transport.fanOut(count(published.topic()), () -> deliver(from, published));
    } catch (WireException e) {
      report(from, String.valueOf(e.getMessage()));
    }
  }

  private void deliver(NodeId from, Publication published) {
    notifyListeners(from, published);
    if (subscribers.count(published.topic()) > 0) {
      decoder.decode(
          new Source(from, published.publisher()),
          published.value().size(),
          () ->
              types.decode(published.type(), published.value(), alias -> ReplyTo.of(system, alias)),
          decoded -> onDecoded(from, published.topic(), decoded));
    }
  }

  private void onDecoded(NodeId from, String topic, Decoded decoded) {
    switch (decoded) {
      case Decoded.Message message -> {
        var _ = subscribers.publish(topic, message.value());
      }
      case Decoded.Invalid(String reason) -> report(from, reason);
      case Decoded.NoRoom() -> listeners.budget().onDropped("topic " + topic);
    }
  }

  private void report(NodeId from, String problem) {
    system.report(new RemoteReport.BadSignal(from, problem));
  }
}

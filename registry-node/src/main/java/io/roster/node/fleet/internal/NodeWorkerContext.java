package io.roster.node.fleet.internal;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ServerRef;
import io.roster.core.time.Timers;
import io.roster.node.groups.PublishResult;
import io.roster.node.groups.Topics;
import io.roster.node.names.GlobalNames;
import io.roster.node.toolbox.Toolbox;
import io.roster.worker.ObjectSource;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;

/** The services of this node for one process of a worker. */
record NodeWorkerContext(WorkerRuntime fleet, ProcessName name, String id, ProcessContext self)
    implements WorkerContext {

  @Override
  public NodeName node() {
    return fleet.self;
  }

  @Override
  public GlobalNames names() {
    return fleet.ports.names();
  }

  @Override
  public <M> ServerRef<M> ref(String other) {
    return names().ref(other);
  }

  @Override
  public <M> WorkerRef<M> worker(WorkerType<?, M, ?> type, String otherId) {
    return fleet.api.worker(type, otherId);
  }

  @Override
  public Timers timers() {
    return fleet.system.timers();
  }

  @Override
  public void subscribe(String topic) {
    var _ = topics().subscribe(topic, self.pid());
  }

  @Override
  public void unsubscribe(String topic) {
    var _ = topics().unsubscribe(topic, self.pid());
  }

  @Override
  public void publish(String topic, Object message) {
    if (topics().publish(topic, message) instanceof PublishResult.NotEncodable(String detail)) {
      throw new IllegalArgumentException("cannot publish to " + topic + ": " + detail);
    }
  }

  private Topics topics() {
    return Toolbox.of(fleet.system).topics();
  }

  @Override
  public <T> T provided(Class<T> type) {
    var objects = fleet.ports.provided();
    Object found = type == GlobalNames.class ? names() : objects.get(type);
    if (found == null && objects.get(ObjectSource.class) instanceof ObjectSource source) {
      found = source.find(type).orElse(null);
    }
    if (found == null) {
      throw new IllegalArgumentException(
          "worker %s: expected a module that provides a %s, got: %s"
              .formatted(name, type.getName(), objects.keySet()));
    }
    return type.cast(found);
  }
}

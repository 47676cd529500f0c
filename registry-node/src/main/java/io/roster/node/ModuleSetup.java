package io.roster.node;

import io.roster.core.process.Startable;
import io.roster.net.codec.MessageTypes;
import io.roster.net.rpc.Exports;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.Rpc;
import io.roster.node.admin.RouteTable;
import io.roster.node.fleet.WorkerType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the registrations of a node's modules. Confined to the starting thread. */
final class ModuleSetup implements ModuleContext {

  private final RouteTable routes = new RouteTable();
  private final MessageTypes.Builder types = Rpc.withMessages(MessageTypes.builder());
  private final Exports exports = new Exports();
  private final Map<String, Class<?>> classes = new LinkedHashMap<>();
  private final List<WorkerType<?, ?, ?>> workers = new ArrayList<>();
  private final Map<Class<?>, Object> provided = new HashMap<>();
  private final List<StartAction> actions = new ArrayList<>();

  static ModuleSetup of(List<RosterModule> modules) {
    var setup = new ModuleSetup();
    for (var module : modules) {
      try {
        module.install(setup);
      } catch (RuntimeException e) {
        throw new IllegalArgumentException(
            "module " + module.name() + " failed to install: " + e.getMessage(), e);
      }
    }
    setup.registerWorkerMessages();
    return setup;
  }

  /** Runs last, because a module may choose another alias for the messages of its workers. */
  private void registerWorkerMessages() {
    var missing = new LinkedHashMap<Class<?>, List<String>>();
    for (var worker : workers) {
      if (!types.isKnown(worker.messages())) {
        missing.computeIfAbsent(worker.messages(), _ -> new ArrayList<>()).add(worker.alias());
      }
    }
    missing.forEach(
        (messages, aliases) -> {
          if (aliases.size() > 1) {
            throw new IllegalArgumentException(
                "worker types %s share their messages: expected context.message(ALIAS, %s.class), got: none"
                    .formatted(aliases, messages.getSimpleName()));
          }
          message(aliases.getFirst(), messages);
        });
  }

  @Override
  public ModuleContext message(String alias, Class<?> type) {
    types.register(alias, type);
    classes.put(alias, type);
    return this;
  }

  @Override
  public ModuleContext worker(WorkerType<?, ?, ?> type) {
    workers.add(type);
    return this;
  }

  @Override
  public <A, R> ModuleContext function(
      RemoteFunction<A, R> function, RemoteFunction.Body<A, R> body) {
    exports.function(function, body);
    return this;
  }

  @Override
  public <A> ModuleContext process(
      ProcessType<A> type, RemoteFunction.Body<A, Startable<?>> factory) {
    exports.process(type, factory);
    return this;
  }

  @Override
  public <T> ModuleContext provide(Class<T> type, T object) {
    if (provided.putIfAbsent(type, object) != null) {
      throw new IllegalArgumentException(type.getName() + ": already provided, got: " + object);
    }
    return this;
  }

  @Override
  public RouteTable routes() {
    return routes;
  }

  @Override
  public ModuleContext onStart(StartAction action) {
    actions.add(action);
    return this;
  }

  Exports exports() {
    return exports;
  }

  MessageTypes messageTypes() {
    return types.build();
  }

  Map<String, Class<?>> messageClasses() {
    return classes;
  }

  Map<Class<?>, Object> provided() {
    return Map.copyOf(provided);
  }

  List<WorkerType<?, ?, ?>> workerTypes() {
    return List.copyOf(workers);
  }

  List<StartAction> startActions() {
    return List.copyOf(actions);
  }
}

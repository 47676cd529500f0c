package io.roster.net.internal.module;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Suppliers;
import io.roster.core.process.Startable;
import io.roster.net.codec.MessageTypes;
import io.roster.net.rpc.Exports;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.Rpc;
import io.roster.worker.JobType;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Collects the registrations of the modules of a node or client. Confined to the starting thread.
 */
public final class ModuleSetup implements ModuleContext {

  private final MessageTypes.Builder types = Rpc.withMessages(MessageTypes.builder());
  private final Exports exports = new Exports();
  private final Map<String, Class<?>> classes = new LinkedHashMap<>();
  private final Set<WorkerType<?, ?, ?>> workers = new LinkedHashSet<>();
  private final Set<JobType<?, ?>> jobs = new LinkedHashSet<>();
  private final Map<Class<?>, Object> provided = new HashMap<>();
  private final Map<Class<?>, String> sectionOf = new HashMap<>();
  private final Map<String, Class<?>> payloads = new LinkedHashMap<>();
  private final Sections sections;

  /** Messages wait until all modules have added their codecs. */
  private final List<Message> messages = new ArrayList<>();

  private final Supplier<MessageTypes> built = Suppliers.memoize(types::build);
  private String installing = "";

  private record Message(String module, String alias, Class<?> type) {}

  /** Reads a section of the settings into a record of this type. Empty if there are no settings. */
  public interface Sections {
    Optional<Record> read(String section, Class<? extends Record> type);
  }

  private ModuleSetup(Sections sections) {
    this.sections = sections;
  }

  /** For a client, which has no settings. */
  public static ModuleSetup of(List<RosterModule> modules) {
    return of(modules, (section, type) -> Optional.empty());
  }

  public static ModuleSetup of(List<RosterModule> modules, Sections sections) {
    return of(
        modules,
        sections,
        refusal -> {
          throw refusal;
        });
  }

  /** Goes on with the other registrations if {@code onRefusal} returns. */
  public static ModuleSetup of(
      List<RosterModule> modules, Sections sections, Consumer<IllegalArgumentException> onRefusal) {
    var setup = new ModuleSetup(sections);
    for (var module : modules) {
      setup.installing = module.name();
      runFor(module.name(), () -> module.install(setup), onRefusal);
    }
    for (var message : setup.messages) {
      runFor(message.module(), () -> setup.register(message.alias(), message.type()), onRefusal);
    }
    setup.registerWorkerMessages(onRefusal);
    return setup;
  }

  private static void runFor(
      String module, Runnable step, Consumer<IllegalArgumentException> onRefusal) {
    try {
      step.run();
    } catch (RuntimeException e) {
      onRefusal.accept(
          new IllegalArgumentException(
              "module " + module + " failed to install: " + e.getMessage(), e));
    }
  }

  /** Runs last, because a module may choose another alias for the messages of its workers. */
  private void registerWorkerMessages(Consumer<IllegalArgumentException> onRefusal) {
    var missing = new LinkedHashMap<Class<?>, List<String>>();
    for (var worker : workers) {
      if (!types.isKnown(worker.messages())) {
        missing.computeIfAbsent(worker.messages(), absent -> new ArrayList<>()).add(worker.alias());
      }
    }
    missing.forEach(
        (messages, aliases) -> {
          try {
            registerMessagesOf(aliases.stream().distinct().toList(), messages);
          } catch (IllegalArgumentException e) {
            onRefusal.accept(e);
          }
        });
  }

  private void registerMessagesOf(List<String> aliases, Class<?> messages) {
    if (aliases.size() > 1) {
      throw new IllegalArgumentException(
          "worker types %s share their messages: expected context.message(ALIAS, %s.class), got: none. If one of them is already deployed, ALIAS must be its alias"
              .formatted(aliases, messages.getSimpleName()));
    }
    register(aliases.getFirst(), messages);
  }

  private void register(String alias, Class<?> type) {
    types.register(alias, type);
    classes.put(alias, type);
  }

  @Override
  public ModuleContext message(String alias, Class<?> type) {
    messages.add(new Message(installing, alias, type));
    return this;
  }

  @Override
  public <T, F> ModuleContext codec(
      String alias, Class<T> type, Class<F> form, Function<T, F> to, Function<F, T> from) {
    types.codec(alias, type, form, to, from);
    classes.put(alias, type);
    return this;
  }

  @Override
  public ModuleContext worker(WorkerType<?, ?, ?> type) {
    workers.add(type);
    return this;
  }

  @Override
  public ModuleContext job(JobType<?, ?> type) {
    jobs.add(type);
    return this;
  }

  @Override
  public <A, R> ModuleContext function(
      RemoteFunction<A, R> function, RemoteFunction.Body<A, R> body) {
    exports.function(function, body);
    payloads.put("argument of function " + function.name(), function.argument());
    payloads.put("result of function " + function.name(), function.result());
    return this;
  }

  @Override
  public <A> ModuleContext process(
      ProcessType<A> type, RemoteFunction.Body<A, Startable<?>> factory) {
    exports.process(type, factory);
    payloads.put("argument of process type " + type.name(), type.argument());
    return this;
  }

  @Override
  public <T> ModuleContext provide(Class<T> type, T object) {
    if (provided.putIfAbsent(type, object) != null) {
      // Without the object, whose text may have a password.
      throw new IllegalArgumentException(type.getName() + ": already provided, got: a second one");
    }
    return this;
  }

  @Override
  public <T extends Record> Optional<T> settings(String section, Class<T> type) {
    String first = sectionOf.computeIfAbsent(type, unused -> section);
    checkArgument(
        first.equals(section),
        "expected one section for %s, because workers find it by its class, got: %s and %s",
        type.getName(),
        first,
        section);
    if (!provided.containsKey(type)) {
      sections.read(section, type).ifPresent(it -> provided.put(type, it));
    }
    return Optional.ofNullable(type.cast(provided.get(type)));
  }

  public Exports exports() {
    return exports;
  }

  /** Adds messages of a part of the node. Call it before {@link #messageTypes}. */
  public void addInternalMessages(String alias, Class<?> type) {
    types.register(alias, type);
  }

  public MessageTypes messageTypes() {
    return built.get();
  }

  public Map<String, Class<?>> messageClasses() {
    return classes;
  }

  /** The arguments and results of the exports, by their description. */
  public Map<String, Class<?>> payloads() {
    return payloads;
  }

  public Map<Class<?>, Object> provided() {
    return Map.copyOf(provided);
  }

  public List<JobType<?, ?>> jobTypes() {
    return List.copyOf(jobs);
  }

  public List<WorkerType<?, ?, ?>> workerTypes() {
    return List.copyOf(workers);
  }
}

package io.roster.node;

import io.roster.core.process.Startable;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.fleet.WorkerContext;
import io.roster.node.fleet.WorkerType;

/** What a {@link RosterModule} may do while a node starts. Confined to the starting thread. */
public interface ModuleContext {

  /**
   * Registers a type of message, so that it can be sent to other nodes and clients. The types of
   * its answers, {@code Total} for a {@code ReplyTo<Total>}, are registered along with it.
   *
   * @param alias its name on the wire, the same on every node
   * @param type a record, a sealed interface of records, an enum or a generated protobuf message
   * @return this
   * @throws IllegalArgumentException if the alias or the type is taken, or has no form on the wire
   */
  ModuleContext message(String alias, Class<?> type);

  /**
   * Registers a type of worker, and the messages of its servers under the same alias unless {@link
   * #message} registers them under another.
   *
   * @return this
   */
  ModuleContext worker(WorkerType<?, ?, ?> type);

  /**
   * Registers a function that all nodes can run here through {@link RosterNode#rpc}.
   *
   * @return this
   */
  <A, R> ModuleContext function(RemoteFunction<A, R> function, RemoteFunction.Body<A, R> body);

  /**
   * Registers a type of process that all nodes can start here through {@link RosterNode#rpc}.
   *
   * @param factory makes a server, a supervisor or a {@code PlainProcess} from the argument
   * @return this
   */
  <A> ModuleContext process(ProcessType<A> type, RemoteFunction.Body<A, Startable<?>> factory);

  /**
   * Provides an object, such as a {@code DataSource}, to the factories of this node's workers. See
   * {@link WorkerContext#provided}.
   *
   * @return this
   * @throws IllegalArgumentException if a module has provided a {@code type} already
   */
  <T> ModuleContext provide(Class<T> type, T object);

  /** Where the module puts paths of its own on the admin port. */
  AdminRoutes routes();

  /**
   * Runs {@code action} when every part of the node runs, before it is ready. It may start
   * processes and claim names; what it throws ends the start of the node.
   *
   * @return this
   */
  ModuleContext onStart(StartAction action);

  /** Does something with a node that has just started. */
  @FunctionalInterface
  interface StartAction {

    /** Called once, on the starting thread; may block. */
    void run(RosterNode node) throws Exception;
  }
}

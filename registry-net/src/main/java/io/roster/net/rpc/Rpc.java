package io.roster.net.rpc;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.rpc.RpcMessage.Answer;
import io.roster.net.wire.ExitReasonWire;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Calls registered functions and starts registered processes on any node. Thread-safe.
 *
 * @see <a href="https://www.erlang.org/doc/apps/kernel/erpc.html">erpc</a>
 */
public final class Rpc {

  /** The alias of rpc messages. Clients must not send them, because they can link any process. */
  public static final String ALIAS = "roster.rpc";

  private final ProcessSystem system;
  private final Payloads payloads;
  private final Exports exports;

  private Rpc(ProcessSystem system, MessageTypes types, Exports exports) {
    this.system = system;
    this.payloads = new Payloads(system, types);
    this.exports = exports;
  }

  /** Adds the messages that {@link #serve} needs to {@code types}. */
  public static MessageTypes.Builder withMessages(MessageTypes.Builder types) {
    return types.register(ALIAS, RpcMessage.class);
  }

  /** Serves {@code exports}. Throws {@link IllegalArgumentException} if a type is not encodable. */
  public static Rpc serve(ProcessSystem system, MessageTypes types, Exports exports) {
    var rpc = new Rpc(system, types, exports);
    exports.functions.forEach(rpc.payloads::check);
    exports.processes.forEach(rpc.payloads::check);
    if (!exports.functions.isEmpty() || !exports.processes.isEmpty()) {
      var unused =
          system.start(
              new RpcServer(system, ByteBudget.of(system), rpc.payloads, exports),
              StartOptions.DEFAULT.withName(RpcServer.NAME));
    }
    return rpc;
  }

  /** The functions of this node, sorted by name. */
  public List<RemoteFunction<?, ?>> functions() {
    return exports.functions.entrySet().stream()
        .<RemoteFunction<?, ?>>map(
            one ->
                new RemoteFunction<>(
                    one.getKey(), one.getValue().argument(), one.getValue().result()))
        .toList();
  }

  /** The process types that this node has registered, sorted by name. */
  public List<ProcessType<?>> processTypes() {
    return exports.processes.entrySet().stream()
        .<ProcessType<?>>map(one -> new ProcessType<>(one.getKey(), one.getValue().argument()))
        .toList();
  }

  /** Runs {@code function} in a new process on {@code node} and waits for the result. */
  public <A, R> RpcResult<R> call(
      NodeName node, RemoteFunction<A, R> function, A argument, Duration timeout) {
    try {
      return result(
          node, function.result(), server(node).call(request(function, argument), timeout));
    } catch (CodecException e) {
      return refused(e);
    }
  }

  /** Calls {@code nodes} in parallel, with one timeout for all. The results keep their order. */
  public <A, R> Map<NodeName, RpcResult<R>> multicall(
      Collection<NodeName> nodes, RemoteFunction<A, R> function, A argument, Duration timeout) {
    try {
      var request = request(function, argument);
      var pending =
          Maps.toMap(ImmutableSet.copyOf(nodes), node -> server(node).ask(request, timeout));
      return ImmutableMap.copyOf(
          Maps.transformEntries(
              pending, (node, reply) -> result(node, function.result(), reply.await(timeout))));
    } catch (CodecException e) {
      return Maps.toMap(nodes, node -> refused(e));
    }
  }

  /** Runs {@code function} on {@code node} without waiting. That node logs failures. */
  public <A> SendResult cast(NodeName node, RemoteFunction<A, ?> function, A argument) {
    try {
      return server(node)
          .cast(
              new RpcMessage.Cast(function.name(), payloads.encode(function.argument(), argument)));
    } catch (CodecException e) {
      return new SendResult.NotEncodable(String.valueOf(e.getMessage()));
    }
  }

  /** Starts a process on {@code node} and waits for its {@code init}. Kills it on a timeout. */
  public <A> RpcResult<Pid> start(
      NodeName node, ProcessType<A> type, A argument, Duration timeout) {
    return spawn(node, type, argument, Optional.empty(), timeout);
  }

  /**
   * Like {@link #start}, but links the process to the caller before {@code init} runs.
   *
   * <p>A server or supervisor treats the caller as its parent. After {@code TimedOut} or {@code
   * NodeDown}, the process may exist.
   *
   * @throws IllegalStateException if the caller is not a process
   */
  public <A> RpcResult<Pid> startLink(
      NodeName node, ProcessType<A> type, A argument, Duration timeout) {
    if (system.current().isEmpty()) {
      throw new IllegalStateException(
          "expected a process to link to, got: " + Thread.currentThread());
    }
    RpcResult<Pid> result = spawn(node, type, argument, Optional.of(system.self()), timeout);
    if (result instanceof RpcResult.Returned<Pid>(Pid child)) {
      ProcessRuntime.of(system).onSpawn(child);
    }
    return result;
  }

  private <A> RpcResult<Pid> spawn(
      NodeName node, ProcessType<A> type, A argument, Optional<Pid> linkTo, Duration timeout) {
    try {
      byte[] bytes = payloads.encode(type.argument(), argument);
      return result(
          node,
          Pid.class,
          server(node)
              .call(
                  reply -> new RpcMessage.Start(type.name(), bytes, linkTo, timeout, reply),
                  timeout));
    } catch (CodecException e) {
      return refused(e);
    }
  }

  private <A> Function<ReplyTo<Answer>, RpcMessage> request(
      RemoteFunction<A, ?> function, A argument) throws CodecException {
    byte[] bytes = payloads.encode(function.argument(), argument);
    return reply -> new RpcMessage.Call(function.name(), bytes, reply);
  }

  private ServerRef<RpcMessage> server(NodeName node) {
    return ServerRef.of(system, new Named(RpcServer.NAME, node));
  }

  private static <R> RpcResult<R> refused(CodecException cause) {
    return new RpcResult.Refused<>("argument: " + cause.getMessage());
  }

  private <R> RpcResult<R> result(NodeName node, Class<R> type, CallResult<Answer> called) {
    if (called instanceof CallResult.Failed<Answer>(CallFailure failure)) {
      return failed(node, failure);
    }
    try {
      return switch (called.orElseThrow()) {
        case RpcMessage.Returned(byte[] value) ->
            new RpcResult.Returned<>(payloads.decode(type, value));
        case RpcMessage.Raised(String thrown, String message, String stack) ->
            new RpcResult.Raised<>(thrown, message, stack);
        case RpcMessage.Exited(byte[] reason) ->
            new RpcResult.Exited<>(ExitReasonWire.decode(reason));
        case RpcMessage.Refused(String reason) -> new RpcResult.Refused<>(reason);
      };
    } catch (CodecException e) {
      return new RpcResult.Exited<>(
          new ExitReason.Crashed("its result cannot be read: " + e.getMessage()));
    }
  }

  private static <R> RpcResult<R> failed(NodeName node, CallFailure failure) {
    return switch (failure) {
      case CallFailure.TimedOut(Duration waited) -> new RpcResult.TimedOut<>(waited);
      case CallFailure.ServerDown(var server, ExitReason.Crashed lost) ->
          new RpcResult.Exited<>(lost);
      case CallFailure.ConnectionLost lost -> new RpcResult.NodeDown<>(node);
      case CallFailure.Unknown unknown -> new RpcResult.NodeDown<>(node);
      case CallFailure.ServerDown down -> new RpcResult.NodeDown<>(node);
      case CallFailure.NoSuchName noSuchName ->
          new RpcResult.Refused<>("node " + node + " has no functions or process types");
      case CallFailure.Overloaded overloaded -> new RpcResult.Refused<>(failure.toString());
      case CallFailure.TooLarge tooLarge -> new RpcResult.Refused<>(failure.toString());
      case CallFailure.NotEncodable notEncodable -> new RpcResult.Refused<>(failure.toString());
      case CallFailure.CallingSelf callingSelf -> new RpcResult.Refused<>(failure.toString());
      case CallFailure.NotSent notSent -> new RpcResult.Refused<>(failure.toString());
      case CallFailure.Cancelled cancelled -> new RpcResult.Refused<>(failure.toString());
    };
  }
}

package io.roster.net.rpc;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.log.Loggers;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.internal.process.Request;
import io.roster.core.internal.process.SignalGateway;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.process.Startable;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.codec.CodecException;
import io.roster.net.rpc.Exports.Export;
import io.roster.net.rpc.RpcMessage.Answer;
import io.roster.net.wire.ExitReasonWire;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Starts a process for each remote call. It runs no user code, so it neither blocks nor fails. */
record RpcServer(ProcessSystem system, ByteBudget budget, Payloads payloads, Exports exports)
    implements GenServer<Boolean, RpcMessage> {

  static final ProcessName NAME = new ProcessName("$rpc");

  private static final Logger LOG = Loggers.of(RpcServer.class);
  private static final int PROCESS_BYTES = 2 << 10;

  @Override
  public Init<Boolean> init(ProcessContext self) {
    return Init.ok(true);
  }

  @Override
  public Next<Boolean> handle(RpcMessage message, Boolean state) {
    switch (message) {
      case RpcMessage.Call call -> {
        if (!run(call.name(), call.argument(), call.replyTo()::reply)) {
          String reason = "overloaded: no memory for more calls of " + call.name();
          var unused = call.replyTo().reply(new RpcMessage.Refused(reason));
        }
      }
      case RpcMessage.Cast cast -> {
        if (!run(cast.name(), cast.argument(), answer -> log(cast, answer))) {
          budget.onDropped("function " + cast.name());
        }
      }
      // Started outside any process, so it has no local parent and a node shutdown stops it.
      case RpcMessage.Start start -> Thread.startVirtualThread(() -> start(start));
    }
    return Next.proceed(state);
  }

  /**
   * Returns false if the budget has no room for the process and the argument, encoded and decoded.
   */
  @SuppressWarnings("try") // the scope only needs closing
  private boolean run(String name, byte[] argument, Consumer<Answer> reply) {
    Charge charge =
        budget
            .named("function", name)
            .tryCharge(Weight.ofBytes(PROCESS_BYTES + 2L * argument.length));
    if (charge == null) {
      return false;
    }
    String traceparent = system.tracing().current();
    Request running = Request.of(system);
    running.whenDone(
        outcome -> {
          charge.release();
          if (outcome instanceof Request.Outcome.ServerEnded(var server, ExitReason reason)) {
            reply.accept(exited(reason));
          }
        });
    ProcessBody work =
        context -> {
          try (var scope =
              traceparent.isEmpty() ? null : system.tracing().handling(name, traceparent)) {
            // Sent by this process, so the reply follows the function's messages to the caller.
            reply.accept(
                apply(
                    exports.functions,
                    name,
                    argument,
                    (export, result) ->
                        new RpcMessage.Returned(payloads.encode(export.result(), result))));
          }
          running.cancel();
        };
    try {
      var unused = running.spawn(work, false);
    } catch (IllegalStateException e) {
      charge.release();
      reply.accept(new RpcMessage.Refused(String.valueOf(e.getMessage())));
    }
    return true;
  }

  private void start(RpcMessage.Start start) {
    var sender = new AtomicReference<>(Pid.outside(system.node()));
    Answer answer =
        apply(
            exports.processes,
            start.name(),
            start.argument(),
            (export, made) -> {
              var options = StartOptions.DEFAULT.withInitTimeout(start.timeout());
              var result =
                  system.tryStart(
                      (Startable<?>) made, start.linkTo().map(options::withLinkTo).orElse(options));
              if (!(result instanceof StartResult.Started<?> started)) {
                return exited(result.reason());
              }
              sender.set(started.pid());
              return new RpcMessage.Returned(payloads.encode(Pid.class, started.pid()));
            });
    // The new process is the sender, so the reply follows its link signal.
    var unused =
        SignalGateway.of(system)
            .deliver(sender.get(), start.replyTo().alias(), new Signal.Message(answer));
  }

  /** Builds the reply from the result of an export. */
  @FunctionalInterface
  private interface Finish {
    Answer of(Export export, Object result) throws CodecException;
  }

  private Answer apply(Map<String, Export> known, String name, byte[] bytes, Finish finish) {
    Export export = known.get(name);
    if (export == null) {
      return new RpcMessage.Refused("expected one of " + known.keySet() + ", got: " + name);
    }
    Object argument;
    try {
      argument = payloads.decode(export.argument(), bytes);
    } catch (CodecException e) {
      return new RpcMessage.Refused("argument of " + name + ": " + e.getMessage());
    }
    try {
      return finish.of(export, export.body().apply(argument));
    } catch (ProcessExit e) {
      throw e;
    } catch (Throwable e) {
      return new RpcMessage.Raised(
          e.getClass().getName(),
          Strings.nullToEmpty(e.getMessage()),
          Throwables.getStackTraceAsString(e));
    }
  }

  private static Answer exited(ExitReason reason) {
    return new RpcMessage.Exited(ExitReasonWire.encode(reason));
  }

  private void log(RpcMessage.Cast cast, Answer answer) {
    if (answer instanceof RpcMessage.Raised || answer instanceof RpcMessage.Refused) {
      ProcessRuntime.of(system)
          .failures
          .warn(
              LOG,
              answer instanceof RpcMessage.Raised ? cast.name() : "",
              "cast of function %s failed: %s".formatted(cast.name(), answer),
              null);
    }
  }
}

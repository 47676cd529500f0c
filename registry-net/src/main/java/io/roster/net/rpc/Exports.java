package io.roster.net.rpc;

import io.roster.core.identity.Pid;
import io.roster.core.process.Startable;
import java.util.Map;
import java.util.TreeMap;

/** The functions and process types of a node. One thread fills it before the node starts. */
public final class Exports {

  /** A function or process factory without its type parameters. */
  record Export(Class<?> argument, Class<?> result, RemoteFunction.Body<Object, ?> body) {}

  final Map<String, Export> functions = new TreeMap<>();
  final Map<String, Export> processes = new TreeMap<>();

  public <A, R> Exports function(RemoteFunction<A, R> function, RemoteFunction.Body<A, R> body) {
    return add(
        functions,
        function.name(),
        new Export(
            function.argument(),
            function.result(),
            argument -> body.apply(function.argument().cast(argument))));
  }

  public <A> Exports process(ProcessType<A> type, RemoteFunction.Body<A, Startable<?>> factory) {
    return add(
        processes,
        type.name(),
        new Export(
            type.argument(), Pid.class, argument -> factory.apply(type.argument().cast(argument))));
  }

  private Exports add(Map<String, Export> exports, String name, Export export) {
    if (exports.putIfAbsent(name, export) != null) {
      throw new IllegalArgumentException(
          "expected a new name for a function or process type, got: " + name);
    }
    return this;
  }
}

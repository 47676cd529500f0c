package io.roster.net.rpc;

import com.google.common.primitives.Primitives;
import io.roster.core.identity.ProcessName;

/**
 * The name and the types of a function that other nodes can call. The types need a form on the
 * wire, but no alias.
 *
 * @param <A> the argument; a record for several values, {@code Void} for none
 * @param <R> the result
 */
public record RemoteFunction<A, R>(String name, Class<A> argument, Class<R> result) {

  /** Checks the name, and replaces primitive types by their wrappers. */
  public RemoteFunction {
    var _ = new ProcessName(name);
    argument = Primitives.wrap(argument);
    result = Primitives.wrap(result);
  }

  /** The code of a function. Each call runs in a process of its own and may block. */
  @FunctionalInterface
  public interface Body<A, R> {
    /** Returns the result, which is null only for {@code Void}. */
    R apply(A argument) throws Exception;
  }
}

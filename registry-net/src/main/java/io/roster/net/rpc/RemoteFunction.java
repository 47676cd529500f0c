package io.roster.net.rpc;

import com.google.common.primitives.Primitives;
import io.roster.core.identity.ProcessName;

/**
 * A function that other nodes can call. Its types must be encodable but need no alias.
 *
 * @param <A> the argument; a record for several values, {@code Void} for none
 */
public record RemoteFunction<A, R>(String name, Class<A> argument, Class<R> result) {

  public RemoteFunction {
    var unused = new ProcessName(name);
    argument = Primitives.wrap(argument);
    result = Primitives.wrap(result);
  }

  /** The implementation. Each call runs in a new process and may block. */
  @FunctionalInterface
  public interface Body<A, R> {
    /** Returns the result, which is null only for {@code Void}. */
    R apply(A argument) throws Exception;
  }
}

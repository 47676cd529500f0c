package io.roster.net.rpc;

import com.google.common.primitives.Primitives;
import io.roster.core.identity.ProcessName;

/**
 * The name and the argument type of a process that other nodes can start.
 *
 * @param <A> the argument, which needs a form on the wire, but no alias
 */
public record ProcessType<A>(String name, Class<A> argument) {

  /** Checks the name, and replaces a primitive type by its wrapper. */
  public ProcessType {
    var _ = new ProcessName(name);
    argument = Primitives.wrap(argument);
  }
}

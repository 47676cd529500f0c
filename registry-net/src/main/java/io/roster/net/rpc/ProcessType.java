package io.roster.net.rpc;

import com.google.common.primitives.Primitives;
import io.roster.core.identity.ProcessName;

/** A process that other nodes can start. The argument must be encodable but needs no alias. */
public record ProcessType<A>(String name, Class<A> argument) {

  public ProcessType {
    var unused = new ProcessName(name);
    argument = Primitives.wrap(argument);
  }
}

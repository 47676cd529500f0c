package io.roster.node.names.internal.engine;

import io.roster.core.machine.Host;
import io.roster.core.machine.Scheduler;
import io.roster.net.transport.Transport;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import java.time.Duration;
import java.util.function.Consumer;

/** The default mode, for callers of the released {@code GlobalNames.start}, which needs no node. */
record TableEngine(Scheduler thread, Host<NamesInput, NamesEffect> host) implements NameEngine {
  TableEngine(Ports ports, NameTable table) {
    this(ports.part(), new Host<>(table, ports.part(), ports.effects()));
  }

  @Override
  public Transport.FrameListener start(Transport.FrameListener next) {
    return next;
  }

  @Override
  public void handle(NamesInput input) {
    host.handle(input);
  }

  @Override
  public boolean isInDefaultMode() {
    return true;
  }

  @Override
  public void catchUp(Duration timeout, Consumer<Boolean> then) {
    thread.execute(() -> then.accept(false));
  }
}

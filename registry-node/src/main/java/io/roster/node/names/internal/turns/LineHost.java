package io.roster.node.names.internal.turns;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.machine.Host;
import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.node.common.internal.SharedWrites;
import io.roster.node.names.wire.NamesCodec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Runs {@link WaitingLines} on the names thread, which sees a release first. Thread-safe. */
public final class LineHost {

  public final LineTable table;

  private final Transport transport;
  private final SharedWrites writes;
  private final WaitingLines machine;
  private final Host<LineInput, LineEffect> host;

  /** Processes and threads have negative ids, because leases choose their own. */
  private final AtomicLong lastId = new AtomicLong();

  private final Map<Long, Runnable> callers = new ConcurrentHashMap<>();
  private volatile LongConsumer leases = _ -> {};

  public LineHost(Transport transport, LineTable table, Scheduler names, SharedWrites writes) {
    this.writes = writes;
    this.transport = transport;
    this.table = table;
    machine = new WaitingLines(transport.self(), table);
    host = new Host<>(machine, names, this::perform);
  }

  public static LineHost of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(LineHost.class);
  }

  public void start() {
    Consumer<NodeId> linkUp = peer -> send(new LineInput.LinkUp(peer));
    transport.onLinks(
        Transport.LinkListener.of(linkUp, peer -> send(new LineInput.LinkDown(peer))));
    transport.peers().forEach(linkUp);
  }

  public void send(LineInput input) {
    host.send(input);
  }

  /** Call it on the names thread. Returns whether anybody waits for the name. */
  public boolean ownerChanged(ProcessName name) {
    boolean hasLine = table.hasLine(name);
    if (hasLine) {
      host.handle(new LineInput.Changed(name));
    }
    return hasLine;
  }

  /** Adds a process or thread, and returns its id. {@code onTurn} must not block. */
  public long join(ProcessName name, Object caller, String who, Runnable onTurn) {
    long id = lastId.decrementAndGet();
    callers.put(id, onTurn);
    send(new LineInput.Join(id, name, who, false, caller));
    return id;
  }

  /** Ends what {@link #join} began. */
  public void quit(long id, boolean mayReturn) {
    callers.remove(id);
    send(new LineInput.Quit(id, mayReturn));
  }

  /** Call it after each grant to a process or thread. */
  public void served(ProcessName name, Object caller) {
    if (machine.keepsPlaces()) {
      send(new LineInput.Served(name, caller));
    }
  }

  /** Sets who gets the turns of leases. It must not block. */
  public void onTurnOfLease(LongConsumer only) {
    leases = only;
  }

  private void perform(LineEffect effect) {
    switch (effect) {
      case LineEffect.Turn(long id) when id < 0 -> callers.getOrDefault(id, () -> {}).run();
      case LineEffect.Turn(long id) -> leases.accept(id);
      case LineEffect.Send(var peers, var news) -> {
        var frame = new Frame(Feature.NAMES, NamesCodec.encode(news));
        for (NodeId peer : peers) {
          if (writes.send(peer, frame) instanceof Sent.Overloaded) {
            var _ = transport.sendOrBreak(peer.name(), Lane.control(), frame);
          }
        }
      }
    }
  }
}

package io.roster.node.raftregistry.internal.handover;

import io.roster.core.identity.Pid;
import io.roster.core.machine.Scheduler;
import io.roster.core.naming.Registration;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/** The name table of the default mode, until the log takes over. Confined to the names thread. */
final class NamesSwitch {
  private final EngineSwitch<NamesInput, NamesEffect> inputs;
  private final NameTable table;
  private final Consumer<NamesEffect> effects;

  /** They have exited since the table stopped, and are hidden. */
  private final Set<Pid> exited = new LinkedHashSet<>();

  /** Their callers no longer wait. There is at most one for each claim of the stopped table. */
  private final Set<NamesInput> lateReleases = new LinkedHashSet<>();

  NamesSwitch(NameTable table, Scheduler thread, Consumer<NamesEffect> effects) {
    this.table = table;
    this.effects = effects;
    inputs = new EngineSwitch<>(table, thread, this::perform);
  }

  /** Releases count their requests apart from registrations, so their tickets are negated. */
  void handle(NamesInput input) {
    switch (input) {
      case NamesInput.Register it ->
          inputs.ask(it.request(), it, () -> refuse(it, inputs.obstacle()));
      case NamesInput.Unregister it when it.request() != 0 -> unregister(it);
      case NamesInput.Exited(Pid pid) when !inputs.isRunning() -> {
        if (exited.add(pid)) {
          table.table().hide(pid);
        }
      }
      case NamesInput.LinkUp _, NamesInput.MemberUp _ -> inputs.tellOfPeer(input, true, input);
      case NamesInput.LinkDown(var peer) ->
          inputs.tellOfPeer(new NamesInput.LinkUp(peer), false, input);
      case NamesInput.MemberDown(var node) ->
          inputs.tellOfPeer(new NamesInput.MemberUp(node), false, input);
      default -> inputs.tell(input);
    }
  }

  private void unregister(NamesInput.Unregister it) {
    if (inputs.isRunning() || table.namesOf(it.pid()).contains(it.name())) {
      inputs.ask(-it.request(), it, () -> releaseLater(it));
    } else {
      effects.accept(new NamesEffect.Unregistered(it.request(), false));
    }
  }

  private void releaseLater(NamesInput.Unregister it) {
    lateReleases.add(new NamesInput.Unregister(0, it.name(), it.pid()));
    effects.accept(new NamesEffect.Unregistered(it.request(), false));
  }

  private void perform(NamesEffect effect) {
    if (effect instanceof NamesEffect.Reply it) {
      inputs.answered(it.request());
    } else if (effect instanceof NamesEffect.Unregistered it) {
      inputs.answered(-it.request());
    }
    effects.accept(effect);
  }

  void refuse(NamesInput.Register request, String reason) {
    effects.accept(
        new NamesEffect.Reply(request.request(), new Registration.Refused(request.name(), reason)));
  }

  void start() {
    inputs.start();
    reportExits(inputs::tell);
  }

  /** The log repeats the request of a lease, so it must not repeat that of the lease's process. */
  void stop(Set<Pid> ofLeases) {
    table.finishSweep();
    inputs.tell(new NamesInput.Flush());
    inputs.stop();
    inputs.failIf(input -> input instanceof NamesInput.Register it && ofLeases.contains(it.pid()));
  }

  void failLate(long nowNanos, String reason) {
    inputs.failLate(reason);
    inputs.failIf(
        input ->
            !inputs.isRunning()
                && input instanceof NamesInput.Register it
                && it.deadlineNanos() <= nowNanos);
  }

  void continueOn(Consumer<NamesInput> log) {
    lateReleases.forEach(log);
    lateReleases.clear();
    inputs.repeatOn(log);
    reportExits(log);
  }

  private void reportExits(Consumer<NamesInput> to) {
    for (Pid pid : exited) {
      to.accept(new NamesInput.Exited(pid));
      table.table().unhide(pid);
    }
    exited.clear();
  }
}

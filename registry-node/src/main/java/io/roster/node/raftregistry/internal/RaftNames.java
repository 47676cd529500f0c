package io.roster.node.raftregistry.internal;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Table;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Exit;
import io.roster.node.raftregistry.internal.format.RegistryCommand.IfTaken;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Register;
import io.roster.node.raftregistry.internal.format.RegistryCommand.Unregister;
import io.roster.node.raftregistry.internal.format.RegistryDecision;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Done;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Granted;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Refused;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Taken;
import io.roster.node.raftregistry.internal.format.RegistryDecision.Unknown;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** Registers and releases the names of this node's processes. */
final class RaftNames {

  /** Less than the queue sends at once, so that a mass exit leaves room for other commands. */
  static final int EXITS_SENT_MAX = TenureQueue.SENT_MAX * 2 / 3;

  final NameContests contests;

  private final EngineParts parts;
  private final ShownNames shown;
  private final SetMultimap<Pid, Attempt> attempts = HashMultimap.create();

  /** The processes with a registration that has timed out, and may still be applied. */
  private final Set<Pid> uncertain = new HashSet<>();

  /** Lookups of this node never show these, or a caller would trust a name that it will lose. */
  private final SetMultimap<Pid, ProcessName> undoing = HashMultimap.create();

  /** The request of each release that is under way. */
  private final Table<ProcessName, Pid, Long> releases = HashBasedTable.create();

  /** The exits that wait for their turn. There is at most one for each owner. */
  private final SequencedSet<Pid> exits = new LinkedHashSet<>();

  private int exitsSent;
  private boolean isSendingExits;

  RaftNames(EngineParts parts, ShownNames shown) {
    this.parts = parts;
    this.shown = shown;
    contests = new NameContests(parts, releases::containsRow, this::hurryExit);
  }

  void register(NamesInput.Register request) {
    hurryExit(request.name());
    var attempt = new Attempt(request);
    attempts.put(request.pid(), attempt);
    if (attempts.size() > TenureQueue.QUEUED_MAX) {
      attempt.decided(new Refused("too many pending registrations"));
    } else {
      contests.start(request.name(), request.deadlineNanos(), attempt);
    }
  }

  void unregister(long request, ProcessName name, Pid pid) {
    hurryExit(name);
    if (releases.contains(name, pid) || !(mayGetName(pid) || hasName(name, pid))) {
      parts.effects().accept(new NamesEffect.Unregistered(request, false));
      return;
    }
    releases.put(name, pid, request);
    parts
        .queue()
        .insist(
            new Unregister(name, pid),
            () -> Objects.equals(releases.get(name, pid), request),
            decision -> {
              releases.row(name).remove(pid, request);
              parts
                  .effects()
                  .accept(new NamesEffect.Unregistered(request, decision instanceof Done));
            });
  }

  void exited(Pid pid) {
    if (mayGetName(pid) || parts.data().namesOf(pid).isPresent()) {
      uncertain.remove(pid);
      shown.hide(pid);
      if (holdsLock(pid)) {
        exits.addFirst(pid); // its waiters ask for nothing until they see the release
      } else {
        exits.addLast(pid);
      }
      sendExits();
      attempts
          .removeAll(pid)
          .forEach(it -> it.reply(new Registration.NotAlive(it.request.name(), pid)));
    }
  }

  /** The process that holds a lock has no other name. */
  private boolean holdsLock(Pid pid) {
    return parts.data().namesOf(pid).filter(it -> it.size() == 1).stream()
        .flatMap(NameSet::stream)
        .anyMatch(Claim::isLock);
  }

  /** Without a tenure each exit ends at once, which must not recurse. */
  private void sendExits() {
    if (!isSendingExits) {
      isSendingExits = true;
      try {
        while (exitsSent < EXITS_SENT_MAX && !exits.isEmpty()) {
          sendExit(exits.removeFirst());
        }
      } finally {
        isSendingExits = false;
      }
    }
  }

  private void sendExit(Pid pid) {
    exitsSent++;
    parts
        .queue()
        .insist(
            new Exit(pid),
            () -> true,
            _ -> {
              exitsSent--;
              shown.forgetIfNameless(pid);
              sendExits();
            });
  }

  /** If the name's owner has exited here, the log gets that now. */
  private void hurryExit(ProcessName name) {
    ClaimRow.Packed row = parts.data().row(name);
    if (row != null && row.owner().node().equals(parts.self())) {
      parts.effects().accept(new NamesEffect.Wanted(name));
      if (exits.remove(row.owner())) {
        sendExit(row.owner());
      }
    }
  }

  boolean isUndoing(ProcessName name, Pid pid) {
    return undoing.containsEntry(pid, name);
  }

  /** After {@code Unknown}, a lookup must tell for good whether the process has the name. */
  private void undoUnlessShown(ProcessName name, Pid pid) {
    if (!hasName(name, pid) && undoing.put(pid, name)) {
      parts.queue().insist(new Unregister(name, pid), () -> true, _ -> undoing.remove(pid, name));
    }
  }

  private boolean hasName(ProcessName name, Pid pid) {
    ClaimRow row = parts.data().row(name);
    return row != null && pid.equals(row.owner());
  }

  private boolean mayGetName(Pid pid) {
    return attempts.containsKey(pid) || uncertain.contains(pid);
  }

  private Register commandOf(NamesInput.Register request) {
    IfTaken ifTaken =
        switch (request.mode()) {
          case Mode.Unique _, Mode.Restore _ -> IfTaken.FAIL;
          case Mode.Replace _ -> IfTaken.REPLACE;
          case Mode.Supersede _ -> IfTaken.SUPERSEDE;
          case Mode.Transfer _ -> IfTaken.TRANSFER;
          case Mode.Update _ -> IfTaken.UPDATE;
        };
    var metadata = request.metadata();
    Optional<Pid> from =
        request.mode() instanceof Mode.Transfer(Pid owner) ? Optional.of(owner) : Optional.empty();
    // The time becomes the start of the owner, which must not include its wait for the name.
    long time = Math.max(request.hybridTime(), parts.clock().next());
    return new Register(request.name(), request.pid(), metadata, ifTaken, from, time);
  }

  private final class Attempt implements NameContests.Bid {
    final NamesInput.Register request;

    Attempt(NamesInput.Register request) {
      this.request = request;
    }

    @Override
    public Optional<RegistryCommand> command() {
      // A repeat of an earlier release would undo this registration.
      releases.remove(request.name(), request.pid());
      return attempts.containsEntry(request.pid(), this)
          ? Optional.of(commandOf(request))
          : Optional.empty();
    }

    @Override
    public boolean mustWait() {
      return isUndoing(request.name(), request.pid());
    }

    @Override
    public boolean doubts(Taken taken) {
      return !(request.mode() instanceof Mode.Update);
    }

    @Override
    public void decided(RegistryDecision decision) {
      if (attempts.remove(request.pid(), this)) {
        reply(
            switch (decision) {
              case Granted _ -> new Registration.Registered(request.name(), request.pid());
              case Taken(Pid owner, _) -> new Registration.AlreadyRegistered(request.name(), owner);
              case Refused(String cause) -> new Registration.Refused(request.name(), cause);
              case Unknown(String cause) -> {
                uncertain.add(request.pid());
                // Undoing a takeover would not give the name back to its former owner.
                if (request.mode() instanceof Mode.Unique) {
                  undoUnlessShown(request.name(), request.pid());
                }
                yield new Registration.Unknown(request.name(), cause);
              }
              default ->
                  throw new IllegalStateException("invariant: not for a process: " + decision);
            });
      }
    }

    void reply(Registration result) {
      parts.effects().accept(new NamesEffect.Reply(request.request(), result));
    }
  }
}

package io.roster.node.names;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ExitHook;
import io.roster.core.signal.ExitReason;
import io.roster.core.time.HybridClock;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberEvent;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.protocol.NameTable;
import io.roster.node.names.protocol.NamesEffect;
import io.roster.node.names.protocol.NamesInput;
import io.roster.node.names.protocol.NamesMessage;
import io.roster.node.names.protocol.TableReport;
import io.roster.node.names.wire.MalformedNamesException;
import io.roster.node.names.wire.NamesCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a {@link NameTable} to processes, links, gossip and the arbiter. No rule lives here. */
final class NamesShell implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(NamesShell.class);

  private static final Duration MOVED = Duration.ofMillis(500);

  private final NamesPorts ports;
  private final NamesOptions options;
  private final NodeId self;
  private final Replica replica = new Replica();
  private final Watches watches = new Watches();
  private final ConflictLog conflicts = new ConflictLog();
  private final NamesLoop loop;
  private final NamesLoop.Outgoing questions;
  private final ExitHook exitHook = this::processEnded;
  private final AtomicLong requests = new AtomicLong();
  private final ConcurrentHashMap<Long, Waiting> registrations = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<Long, CompletableFuture<Boolean>> removals =
      new ConcurrentHashMap<>();

  /** What was asked of other nodes, until the time for an answer is over. */
  private final Set<Question> unanswered = ConcurrentHashMap.newKeySet();

  /** Something that {@code node} was asked; {@code giveUp} does nothing if it has answered. */
  private record Question(NodeId node, Runnable giveUp) {}

  /** A registration whose caller waits. */
  private record Waiting(ProcessName name, CompletableFuture<Registration> outcome) {}

  NamesShell(NamesPorts ports, NamesOptions options) {
    this.ports = ports;
    this.options = options;
    this.self = ports.transport().self();
    var ticker = ports.time().ticker();
    this.loop =
        new NamesLoop(
            new NameTable(self, options.table(), options.resolver(), ticker.nowNanos()),
            ticker,
            new NamesLoop.Outgoing(ports.transport(), options.scope()),
            this::perform);
    this.questions = new NamesLoop.Outgoing(ports.transport(), options.scope());
  }

  void start() {
    ports.transport().onFrames(Feature.NAMES, this::frame);
    ports.transport().onLinks(new Links());
    ports.transport().peers().forEach(peer -> loop.offer(new NamesInput.LinkUp(peer)));
    ports.membership().subscribe(this::memberEvent);
    ports.store().onRepair(affected -> loop.offer(new NamesInput.StoreRepaired(affected)));
    loop.start();
    scanLater();
  }

  NamesPorts ports() {
    return ports;
  }

  NamesOptions options() {
    return options;
  }

  Replica replica() {
    return replica;
  }

  Watches watches() {
    return watches;
  }

  List<Conflict> conflicts() {
    return conflicts.list();
  }

  CompletableFuture<Registration> register(
      ProcessName name, Pid pid, Map<String, String> metadata, NamesInput.Mode mode) {
    // Bad arguments are the caller's to hear of, not the loop's.
    Objects.requireNonNull(name, "name");
    var checked = Claim.checkedMetadata(name, metadata);
    if (!pid.node().equals(self)) {
      boolean replace = mode instanceof NamesInput.Mode.Replace;
      return ask(
          pid.node(),
          name,
          request -> new NamesMessage.RegisterRequest(request, name, pid, checked, replace));
    }
    if (loop.isClosed()) {
      return CompletableFuture.completedFuture(
          new Registration.Refused(name, "node " + self.name() + " is closing its names"));
    }
    if (!attach(pid)) {
      return CompletableFuture.completedFuture(new Registration.NotAlive(name, pid));
    }
    long request = requests.incrementAndGet();
    var outcome = new CompletableFuture<Registration>();
    registrations.put(request, new Waiting(name, outcome));
    var time = ports.time();
    loop.offer(
        new NamesInput.Register(
            request,
            name,
            pid,
            checked,
            mode,
            time.hybrid().next(),
            time.ticker().nowNanos() + options.registerTimeout().toNanos()));
    if (!replica.isAttached(pid)) {
      // It ended before the claim was offered, so its end may have been told too early.
      loop.offer(new NamesInput.Exited(pid));
    }
    return outcome;
  }

  CompletableFuture<Registration> transfer(ProcessName name, Pid from, Pid to) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(from, "from");
    if (to.node().equals(self)) {
      return register(name, to, Map.of(), new NamesInput.Mode.HandOver(from));
    }
    return ask(
        to.node(), name, request -> new NamesMessage.TransferRequest(request, name, from, to));
  }

  /* Lets the node of a process register a name for it. */
  private CompletableFuture<Registration> ask(
      NodeId node, ProcessName name, LongFunction<NamesMessage> question) {
    long request = requests.incrementAndGet();
    var outcome = new CompletableFuture<Registration>();
    registrations.put(request, new Waiting(name, outcome));
    // An earlier version that does not know the question leaves it unanswered.
    var late = new Registration.Unknown(name, "no answer from node " + node);
    var sent = ask(new Question(node, () -> answer(request, late)), question.apply(request));
    if (!(sent instanceof Sent.Queued)) {
      answer(request, new Registration.Refused(name, obstacle(node, sent)));
    }
    return outcome;
  }

  private static String obstacle(NodeId node, Sent sent) {
    return switch (sent) {
      case Sent.NotConnected _ -> "no link to node " + node;
      case Sent.Overloaded _ -> "the link to node " + node + " is overloaded";
      case Sent.Queued _, Sent.TooLarge _ -> "not sent to node " + node + ": " + sent;
    };
  }

  CompletableFuture<Boolean> unregister(ProcessName name, Pid pid) {
    Objects.requireNonNull(name, "name");
    long request = requests.incrementAndGet();
    var outcome = new CompletableFuture<Boolean>();
    removals.put(request, outcome);
    if (pid.node().equals(self)) {
      loop.offer(new NamesInput.Unregister(request, name, pid));
    } else {
      var question = new Question(pid.node(), () -> removed(request, false));
      var sent = ask(question, new NamesMessage.UnregisterRequest(request, name, pid));
      if (!(sent instanceof Sent.Queued)) {
        removed(request, false);
      }
    }
    return outcome;
  }

  /* If it is sent, it is given up when the node is gone or when the time is over. */
  private Sent ask(Question question, NamesMessage message) {
    // Before gossip is asked: should it give the node up from now on, this question is found.
    unanswered.add(question);
    var sent = sendNow(question.node(), message);
    if (sent instanceof Sent.Queued) {
      var _ = ports.time().timers().after(options.registerTimeout(), () -> giveUp(question));
    } else {
      unanswered.remove(question);
    }
    return sent;
  }

  /* On the names' thread, as every answer: callers go on from there, and gossip must not wait. */
  private void giveUp(Question question) {
    if (unanswered.remove(question)) {
      loop.look(_ -> question.giveUp().run());
      if (loop.isClosed()) {
        question.giveUp().run();
      }
    }
  }

  private void removed(long request, boolean held) {
    var removal = removals.remove(request);
    if (removal != null) {
      removal.complete(held);
    }
  }

  CompletableFuture<TableReport> report() {
    var report = new CompletableFuture<TableReport>();
    loop.look(table -> report.complete(table.report()));
    return report;
  }

  @Override
  public void close() {
    loop.close();
    registrations.forEach(
        (request, waiting) ->
            answer(request, new Registration.Unknown(waiting.name(), "names are closed")));
    removals.values().forEach(removal -> removal.complete(false));
  }

  /* Attached before the claim is offered: the end of the process then always comes after it. */
  private boolean attach(Pid pid) {
    var _ = replica.attach(pid);
    if (ports.processes().onExit(pid, exitHook)) {
      return true;
    }
    replica.processEnded(pid);
    return false;
  }

  /**
   * The names of a process that has moved lead to it for a moment longer: it is sent on what comes,
   * and other nodes may hear of its end before they hear of its successor.
   */
  private void processEnded(Pid pid, ExitReason reason) {
    if (reason instanceof ExitReason.Moved && !loop.isClosed()) {
      var _ = ports.time().timers().after(MOVED, () -> release(pid));
    } else {
      release(pid);
    }
  }

  private void release(Pid pid) {
    replica.processEnded(pid);
    loop.offer(new NamesInput.Exited(pid));
  }

  private void memberEvent(MemberEvent event) {
    var node = event.member().id();
    if (node.equals(self)) {
      return;
    }
    switch (event) {
      case MemberEvent.Up(Member _) -> {
        replica.nodeUp(node);
        loop.offer(new NamesInput.MemberUp(node));
      }
      case MemberEvent.Down(Member _) -> {
        // Before lookups show it: whoever finds the name free can register it at once.
        loop.offer(new NamesInput.MemberDown(node));
        replica.nodeDown(node);
        for (var question : unanswered) {
          if (question.node().equals(node)) {
            giveUp(question);
          }
        }
      }
      case MemberEvent.Suspected _, MemberEvent.Refuted _, MemberEvent.Updated _ -> {}
    }
  }

  private void frame(NodeId from, Frame frame) {
    try {
      var scoped = NamesCodec.decode(frame.payload());
      if (!scoped.scope().equals(options.scope())) {
        return;
      }
      switch (scoped.message()) {
        case NamesMessage.RegisterRequest request -> registerFor(from, request);
        case NamesMessage.TransferRequest request -> transferFor(from, request);
        case NamesMessage.TransferAnswer(long request, var registration) ->
            // After the change that came before it, which waits for the loop.
            loop.look(_ -> answer(request, registration));
        case NamesMessage.UnregisterRequest request -> unregisterFor(from, request);
        case NamesMessage.UnregisterAnswer(long request, boolean held) ->
            loop.look(_ -> removed(request, held));
        case NamesMessage.Digest _,
            NamesMessage.Want _,
            NamesMessage.Delta _,
            NamesMessage.Snapshot _,
            NamesMessage.Verify _,
            NamesMessage.Verified _,
            NamesMessage.Contest _,
            NamesMessage.Verdicts _ ->
            loop.offerFrame(new NamesInput.Received(from, scoped.message()));
      }
    } catch (MalformedNamesException e) {
      LOG.warn("node {}: {}", from, e.getMessage());
    }
  }

  private void registerFor(NodeId from, NamesMessage.RegisterRequest request) {
    if (!request.pid().node().equals(self)) {
      return;
    }
    NamesInput.Mode mode =
        request.replace() ? new NamesInput.Mode.Replace() : new NamesInput.Mode.Unique();
    var _ =
        register(request.name(), request.pid(), request.metadata(), mode)
            .thenAccept(
                outcome ->
                    sendNow(from, new NamesMessage.TransferAnswer(request.request(), outcome)));
  }

  private void transferFor(NodeId from, NamesMessage.TransferRequest request) {
    if (!request.to().node().equals(self)) {
      return;
    }
    var _ =
        transfer(request.name(), request.from(), request.to())
            .thenAccept(
                outcome ->
                    sendNow(from, new NamesMessage.TransferAnswer(request.request(), outcome)));
  }

  private void unregisterFor(NodeId from, NamesMessage.UnregisterRequest request) {
    if (!request.pid().node().equals(self)) {
      return;
    }
    var _ =
        unregister(request.name(), request.pid())
            .thenAccept(
                held -> sendNow(from, new NamesMessage.UnregisterAnswer(request.request(), held)));
  }

  /* To this very start of the node, unless it is gone: its link stands for a moment longer. */
  private Sent sendNow(NodeId to, NamesMessage message) {
    boolean gone =
        ports
            .membership()
            .member(to.name())
            .filter(known -> known.id().equals(to) ? !known.isUp() : known.id().compareTo(to) > 0)
            .isPresent();
    return gone || !ports.transport().peers().contains(to)
        ? new Sent.NotConnected()
        : questions.sendOnce(to, message);
  }

  private void perform(NamesEffect effect) {
    switch (effect) {
      case NamesEffect.Publish publish -> publish(publish);
      case NamesEffect.Ask(long ticket, var operation) ->
          ports
              .store()
              .submit(operation, answer -> loop.offer(new NamesInput.Stored(ticket, answer)));
      case NamesEffect.Answer(long request, Registration registration) ->
          answer(request, registration);
      case NamesEffect.Unregistered(long request, boolean held) -> removed(request, held);
      case NamesEffect.Displace(Claim lost, Claim winner) -> displace(lost, winner);
      case NamesEffect.Settled(Claim lost, Claim winner) ->
          conflicts.add(new Conflict(lost.name(), lost, winner, nowMillis()));
      case NamesEffect.Send _ -> throw new IllegalStateException("invariant: the loop sends");
    }
  }

  private long nowMillis() {
    return HybridClock.millis(ports.time().hybrid().next());
  }

  private void publish(NamesEffect.Publish publish) {
    publish.now().ifPresent(claim -> ports.time().hybrid().observe(claim.since()));
    replica.publish(publish.name(), publish.now(), self);
    NameEvents.between(publish.name(), publish.before(), publish.now()).ifPresent(watches::tell);
  }

  private void answer(long request, Registration registration) {
    var waiting = registrations.remove(request);
    if (waiting != null) {
      waiting.outcome().complete(registration);
    }
  }

  private void displace(Claim lost, Claim winner) {
    LOG.info("name {}: {} gives way to {}", lost.name(), lost.owner(), winner.owner());
    if (lost.metadata().containsKey(Claim.FENCE)) {
      return;
    }
    var processes = ports.processes();
    processes.exit(lost.owner(), new ExitReason.NameConflict(lost.name(), winner.owner()));
    var _ =
        ports
            .time()
            .timers()
            .after(options.loserGrace(), () -> processes.exit(lost.owner(), ExitReason.killed()));
  }

  private void scanLater() {
    var _ =
        ports
            .time()
            .timers()
            .after(
                options.table().writeBackInterval(),
                () -> {
                  if (!loop.isClosed()) {
                    ports.store().scan(held -> loop.offer(new NamesInput.Scanned(held)));
                    scanLater();
                  }
                });
  }

  private final class Links implements Transport.LinkListener {

    @Override
    public void onUp(NodeId peer) {
      loop.offer(new NamesInput.LinkUp(peer));
    }

    @Override
    public void onDown(NodeId peer) {
      loop.offer(new NamesInput.LinkDown(peer));
    }
  }
}

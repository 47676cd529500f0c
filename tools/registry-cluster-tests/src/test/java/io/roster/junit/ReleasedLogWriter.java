package io.roster.junit;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Bytes;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.OfLease;
import io.roster.net.wire.RegistryRequest.Open;
import io.roster.net.wire.RegistryRequest.Release;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.raftregistry.internal.format.RegistryCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * Has three voters write the files for {@link ReleasedLogsTest}, into the folder that is its
 * argument. It runs once for each release, on that release's jars: see {@code .ci/record}.
 */
final class ReleasedLogWriter {
  static final List<String> VOTERS = List.of("a", "b", "c");
  static final String TORN = "torn/name";

  /** Grants wait for this long after a founding, so it is no longer than the steps need. */
  private static final Duration LONG = Duration.ofMinutes(3);

  private final List<String> leases = new ArrayList<>();
  private final TestCluster cluster;
  private final Path folder;

  private ReleasedLogWriter(TestCluster cluster, Path folder) {
    this.cluster = cluster;
    this.folder = folder;
  }

  public static void main(String[] args) throws IOException {
    var nodes = new ArrayList<>(TestCluster.optionsOf(VOTERS.size(), true));
    nodes.add(NodeOptions.loopback("plain"));
    try (var cluster = TestCluster.start(nodes, TestStore.of(RosterCluster.DATABASE))) {
      new ReleasedLogWriter(cluster, Files.createDirectory(Path.of(args[0]))).write();
    }
  }

  private void write() throws IOException {
    Files.write(folder.resolve("commands.txt"), allCommands());
    turnTheQuorumOn();
    useProcesses();
    String lease = useLeases();
    save("entries", served(), files());

    emptyDisks("c"); // A change of seats causes a snapshot.
    take(lease, "after/snapshot", Map.of("zone", "north"));
    save("snapshot", served(), files());
    save("torn", served(), tornInACommitOf(lease));

    emptyDisks("a", "b");
    for (int i = 0; i < 4; i++) { // Grants wait for longer than a lease lasts.
      leases.forEach(it -> service("a").submit(new RegistryRequest.Renew(it)).join());
      cluster.advance(LONG.dividedBy(3));
    }
    take(lease, "after/founding", Map.of("zone", "south"));
    expect(cluster.node("b").names().register("after/process", spawn("b")));
    save("founded-again", served(), files());
  }

  private static List<String> allCommands() {
    return Stream.concat(
            Stream.of(RegistryCommand.class.getPermittedSubclasses())
                .filter(it -> it != RegistryCommand.Register.class)
                .map(Class::getSimpleName),
            Stream.of(RegistryCommand.IfTaken.values()).map(it -> "Register/" + it))
        .sorted()
        .toList();
  }

  /** The log imports these when the last node without the option is gone. */
  private void turnTheQuorumOn() {
    String lease = open("plain", "imported", LONG);
    take(lease, "imported/web", Map.of("address", "web.example:80"));
    lock(lease, "imported/door");
    expect(cluster.node("b").names().register("imported/process", spawn("b")));
    cluster.settle();
    cluster.kill("plain");
  }

  private void useProcesses() {
    var names = cluster.node("a").names();
    Pid first = spawn("a");
    Pid second = spawn("a");
    for (String name : List.of("updated", "replaced", "transferred", "unregistered")) {
      expect(names.register(new ProcessName(name), first, Map.of("first", name)));
    }
    expect(names.updateMetadata("updated", first, Map.of("city", "Zürich", "empty", "")));
    expect(names.reRegister("replaced", second, Map.of("second", "yes")));
    expect(names.transfer("transferred", first, second));
    checkState(names.unregister("unregistered", first));
    expect(names.supersedeAsync(new ProcessName("fenced"), spawn("a"), "1").join());
    expect(names.supersedeAsync(new ProcessName("fenced"), second, "2").join());
    Pid exiting = spawn("a");
    expect(names.register("exited", exiting));
    cluster.node("a").system().exit(exiting, ExitReason.killed());
    var _ = cluster.node("b").locks().tryLock("local/door").orElseThrow();
  }

  /** Returns a lease that lasts. */
  private String useLeases() {
    cluster.addNode("leaving");
    String moved = open("leaving", "moved", LONG);
    take(moved, "shop/größe", Map.of("unit", "寸"));
    lock(moved, "shop/door");
    String kept = open("a", "kept", LONG);
    take(kept, "shop/web", Map.of("version", "1"));
    take(kept, "shop/web", Map.of("version", "2", "address", "10.0.0.7:80"));
    lock(kept, "shop/till");
    lock(kept, "shop/released");
    ask(new Release(kept, "shop/released", true, 0));
    open("b", "empty", LONG);

    lock(open("b", "expired", Duration.ofSeconds(5)), "shop/expired");
    String evicted = open("c", "evicted", LONG);
    lock(evicted, "shop/evicted");
    service("a").evict(LeaseKey.of(evicted)).join();
    String closed = open("c", "closed", LONG);
    lock(closed, "shop/closed");
    ask(new RegistryRequest.Revoke(closed));
    cluster.leave("leaving");
    return kept;
  }

  private void emptyDisks(String... voters) {
    for (String voter : voters) {
      cluster.kill(voter);
      cluster.disks.remove(new NodeName(voter));
    }
    List.of(voters).forEach(cluster::addNode);
  }

  private List<String> served() {
    return ServedLeases.on(cluster.node("a"), leases);
  }

  private void save(String sample, List<String> served, Map<String, byte[]> files)
      throws IOException {
    Path target = Files.createDirectory(folder.resolve(sample));
    for (var file : files.entrySet()) {
      Path path = target.resolve(file.getKey() + ".gz");
      try (var out = new GZIPOutputStream(Files.newOutputStream(path))) {
        out.write(file.getValue());
      }
    }
    Files.write(target.resolve("served.txt"), served);
    var log = StoredLog.read("a", requireNonNull(files.get("a")));
    Files.write(target.resolve("replayed.txt"), log.replay());
  }

  private Map<String, byte[]> files() throws IOException {
    cluster.settle();
    var files = new HashMap<String, byte[]>();
    for (String voter : VOTERS) {
      files.put(voter, StoredLog.bytesIn(requireNonNull(cluster.disks.get(new NodeName(voter)))));
    }
    return files;
  }

  /** What a power cut leaves on all voters if it comes in the middle of a commit. */
  private Map<String, byte[]> tornInACommitOf(String lease) throws IOException {
    var before = files();
    take(lease, TORN, Map.of("text", "x".repeat(1000)));
    var after = files();
    after.replaceAll(
        (voter, whole) -> {
          byte[] synced = requireNonNull(before.get(voter));
          int end = Bytes.indexOf(whole, TORN.getBytes(UTF_8)) + 700;
          int start = synced.length;
          while (synced[start - 1] == 0) { // the padding
            start--;
          }
          byte[] torn = Arrays.copyOf(synced, Math.max(synced.length, end));
          System.arraycopy(whole, start, torn, start, end - start);
          return torn;
        });
    return after;
  }

  private Pid spawn(String node) {
    return cluster.node(node).system().spawn(self -> self.receive(Void.class));
  }

  private RegistryService service(String node) {
    return RegistryService.of(cluster.node(node).system());
  }

  private String open(String node, String label, Duration timeToLive) {
    var reply = service(node).open(new Open(timeToLive.toMillis(), label), "shop", "10.0.0.7");
    leases.add(((Opened) reply.join()).lease());
    return leases.getLast();
  }

  private void take(String lease, String name, Map<String, String> metadata) {
    ask(new Acquire(lease, name, false, metadata, 0, 0));
  }

  private void lock(String lease, String name) {
    ask(new Acquire(lease, name, true, Map.of(), 0, 0));
  }

  private void ask(OfLease request) {
    RegistryReply reply = service("a").submit(request).join();
    checkState(
        reply instanceof RegistryReply.Granted || reply instanceof RegistryReply.Done,
        "expected %s to succeed, got: %s",
        request,
        reply);
  }

  private static void expect(Registration result) {
    checkState(result instanceof Registration.Registered, "expected a name, got: %s", result);
  }
}

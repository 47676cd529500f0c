package io.roster.node;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.core.identity.NodeId;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.process.ProcessSystem;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.PrivateFiles;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.net.membership.internal.udp.NodeMemory;
import io.roster.net.rpc.Rpc;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.RouteTable;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.NodeSecrets;
import io.roster.node.config.internal.IpAddresses;
import io.roster.node.config.internal.NoStoreException;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.Preflight.Topic;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.hazelcast.internal.HazelcastVersion;
import io.roster.node.http.internal.HttpTokens;
import io.roster.node.internal.Databases;
import io.roster.node.internal.GossipSetup;
import io.roster.node.internal.ModuleLoader;
import io.roster.node.internal.SettingsReader;
import io.roster.node.internal.StoreFile;
import io.roster.node.internal.VoterDirectory;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Calls those checks of a start that open no port or store and write nothing, so it can run beside
 * the node. It installs the modules, but does not start them.
 */
record DryRun(NodeOptions options, Preflight preflight) {

  /** Returns the names of the modules. */
  List<String> run() {
    preflight.check(Topic.LIBRARIES, NodeLibraries::check);
    preflight.check(Topic.LIBRARIES, () -> HazelcastVersion.requireUsable(NodeStarter.class));
    preflight.check(
        Topic.CERTIFICATES,
        () -> options.security().certificates().ifPresent(Certificates::requireNode));
    preflight.check(Topic.TOKENS, () -> NodeSecrets.check(options.security()));
    options.dataDirectory().ifPresent(this::checkData);
    preflight.check(Topic.DATA, () -> VoterDirectory.check(options, VoterDirectory.of(options)));
    checkStore();
    checkAddresses();
    preflight.check(Topic.NETWORK, () -> GossipSetup.metadata(options));
    options
        .httpTokensFile()
        .ifPresent(file -> preflight.check(Topic.TOKENS, () -> HttpTokens.check(file)));
    return checkModules();
  }

  private void checkData(Path directory) {
    var memory = new NodeMemory(directory, options.name());
    var _ = preflight.attempt(Topic.DATA, () -> memory.checkedWithoutWriting().keyring());
    Path log = directory.resolve("log-" + options.name());
    if (options.quorumVoters().contains(options.name()) && Files.exists(log)) {
      // With such a log, as after one start by root, the voter runs but never votes.
      preflight.check(Topic.DATA, () -> requireWritableFolder(log));
    }
    preflight.skip("the free space in the data directory, and the contents of a voter's log");
  }

  private void checkStore() {
    StoreFile.of(options).ifPresent(it -> preflight.check(Topic.STORE, () -> it.check(options)));
    preflight.check(
        Topic.STORE,
        () -> {
          if (Databases.check(options).isPresent()
              && options.storeUrl().map(StoreUrl::parse).orElse(null)
                  instanceof StoreUrl.Sqlite(Path file)) {
            requireWritable(PrivateFiles.folderOf(file));
            requireWritable(file);
          }
        });
    if (options.storeUrl().isPresent()) {
      preflight.skip(
          "whether the database accepts this node: its login, permissions, schema and shards, and that it is the one of the last run");
    }
  }

  private static void requireWritableFolder(Path folder) throws IOException {
    checkArgument(Files.isDirectory(folder), "expected a folder, got: the file %s", folder);
    requireWritable(folder);
    try (Stream<Path> files = Files.list(folder)) {
      files.forEach(DryRun::requireWritable);
    }
  }

  private static void requireWritable(Path path) {
    checkArgument(
        Files.isWritable(path) || !Files.exists(path),
        "expected that the user %s may write to %s, got: no permission, or a read-only file system",
        System.getProperty("user.name"),
        path);
  }

  /** A start learns these from the system, when it binds the ports. */
  private void checkAddresses() {
    var ports = new LinkedHashMap<String, InetSocketAddress>();
    ports.put("gossip", new InetSocketAddress(options.bind(), options.gossipPort()));
    ports.put("links", new InetSocketAddress(options.bind(), options.linkPort()));
    ports.put("Hazelcast", new InetSocketAddress(options.bind(), options.arbiterPort()));
    ports.put("administration", options.admin());
    options.http().ifPresent(it -> ports.put("HTTP", it));
    var earlier = new LinkedHashMap<String, InetSocketAddress>();
    ports.forEach(
        (purpose, address) -> {
          preflight.check(Topic.NETWORK, () -> requireOwn(address.getAddress()));
          preflight.check(Topic.NETWORK, () -> requireApart(purpose, address, earlier));
          earlier.put(purpose, address);
        });
    preflight.skip("whether the ports are free, and this user may open them");
    preflight.skip(
        "the other nodes: whether the seeds resolve and reply, and accept this node's name, secret, certificate and voters");
  }

  private static void requireOwn(InetAddress address) {
    checkArgument(
        address.isAnyLocalAddress() || IpAddresses.isOwn(address),
        "expected to listen on an address of this machine, got: %s",
        address.getHostAddress());
  }

  private static void requireApart(
      String purpose, InetSocketAddress address, Map<String, InetSocketAddress> others) {
    others.forEach(
        (other, taken) ->
            checkArgument(
                !overlap(address, taken),
                "expected different ports for %s and %s, got: %s for both",
                other,
                purpose,
                address.getPort()));
  }

  private static boolean overlap(InetSocketAddress one, InetSocketAddress other) {
    boolean isWildcard =
        one.getAddress().isAnyLocalAddress() || other.getAddress().isAnyLocalAddress();
    return one.getPort() != 0
        && one.getPort() == other.getPort()
        && (isWildcard || one.equals(other));
  }

  private List<String> checkModules() {
    var modules = new ArrayList<RosterModule>();
    var jars = new ArrayList<URLClassLoader>();
    preflight.check(Topic.JARS, () -> modules.addAll(ModuleLoader.fromClassPath()));
    for (Path value : options.modules()) {
      List<RosterModule> found =
          preflight
              .attempt(Topic.JARS, () -> ModuleLoader.fromJars(List.of(value)))
              .orElse(List.of());
      modules.addAll(found);
      jars.addAll(ModuleLoader.loadersOf(found));
    }
    ClassLoader application = Thread.currentThread().getContextClassLoader();
    try (var _ = new ContextLoader(ModulesClassLoader.of(application, jars)).enter()) {
      checkRoutes(modules);
      var settings = new SettingsReader(options.settings());
      preflight.check(
          Topic.MODULES,
          () ->
              checkTypes(
                  ModuleSetup.of(modules, settings, it -> preflight.add(Topic.MODULES, it))));
      settings.warnings().forEach(preflight::warn);
    }
    return modules.stream().map(RosterModule::name).toList();
  }

  private void checkRoutes(List<RosterModule> modules) {
    var routes = new RouteTable();
    for (RosterModule module : modules) {
      if (module instanceof NodeModule ofNode) {
        preflight.check(Topic.MODULES, () -> ofNode.addRoutes(routes));
        preflight.skip("the start method of each NodeModule, which needs a running node");
      }
    }
    preflight.check(Topic.MODULES, routes::requireNoneReserved);
  }

  private void checkTypes(ModuleSetup setup) {
    if (!options.hasStore()) {
      preflight.check(
          Topic.STORE, () -> NoStoreException.throwIfStored(setup.workerTypes(), setup.jobTypes()));
    }
    MessageTypes types = setup.messageTypes();
    try (var system = ProcessSystem.builder(new NodeId(options.name(), 1)).build()) {
      var _ = preflight.attempt(Topic.MODULES, () -> Rpc.serve(system, types, setup.exports()));
      var codec = new MessageCodec(types, system);
      var known = new HashMap<String, Object>();
      for (var job : setup.jobTypes()) {
        preflight.check(Topic.MODULES, () -> codec.requireEncodable(job));
        preflight.check(Topic.MODULES, () -> WorkerTypes.addOnce(known, job.name(), job));
      }
      for (var worker : setup.workerTypes()) {
        preflight.check(Topic.MODULES, () -> codec.requireEncodable(worker));
        preflight.check(Topic.MODULES, () -> WorkerTypes.addOnce(known, worker.alias(), worker));
      }
    }
  }
}

package io.roster.testkit.drill.intruder;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.client.RosterClient;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.net.transport.netty.Cookie;
import io.roster.net.transport.netty.LinkOptions;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.testkit.cluster.JvmLaunch;
import io.roster.testkit.cluster.ReadyLine.HostAndPort;
import io.roster.testkit.cluster.SecretFile;
import io.roster.testkit.drill.intruder.Attack.NotRefusedException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import javax.net.SocketFactory;

/** The attacks on one node of a cluster. */
final class Attacks {

  private static final int IDLE = 1_000;
  private static final Duration REFUSED_WITHIN = Duration.ofSeconds(20);
  private static final Duration SERVED_WITHIN = Duration.ofSeconds(10);
  private static final Cookie GUESS = Cookie.of("a guess of sufficient length");

  private final IntruderCluster cluster;
  private final HostAndPort gossip;
  private final HostAndPort links;
  private final HostAndPort hazelcast;
  private final HostAndPort admin;
  private final List<Attack> attacks = new ArrayList<>();

  private Attacks(IntruderCluster cluster) {
    this.cluster = cluster;
    this.gossip = cluster.target().gossip();
    this.links = cluster.target().link();
    this.hazelcast = cluster.target().arbiter();
    this.admin = cluster.target().admin();
  }

  /** All attacks, to be run in order. */
  static List<Attack> on(IntruderCluster cluster) {
    var all = new Attacks(cluster);
    all.addWithoutCredentials();
    all.addOnGossip();
    all.addOnLinks();
    all.addOnHazelcast();
    all.addOnAdmin();
    return List.copyOf(all.attacks);
  }

  private void add(String port, String what, Attack.Attempt attempt) {
    attacks.add(new Attack(port, what, attempt));
  }

  private void addWithoutCredentials() {
    add("gossip", "length of 2 GB", () -> new Stranger(gossip).send(length(new byte[0])));
    add("links", "length of 2 GB", () -> new Stranger(links).send(length(new byte[0])));
    add("hazelcast", "packet of 2 GB", () -> new Stranger(hazelcast).send(packet()));
    var ports = List.of(gossip, links, hazelcast, admin);
    var names = List.of("gossip", "links", "hazelcast", "admin");
    for (int i = 0; i < ports.size(); i++) {
      var stranger = new Stranger(ports.get(i));
      long seed = i;
      add(names.get(i), "random bytes", () -> stranger.sendRandomBytes(seed));
      add(names.get(i), "serialised Java object", stranger::sendSerialisedObject);
      add(names.get(i), IDLE + " idle connections", () -> stranger.idle(IDLE, this::served));
    }
  }

  private void addOnGossip() {
    add("gossip", "node with a guessed secret", this::joinWithGuess);
  }

  private void addOnLinks() {
    add(
        "links",
        "client with a guessed secret",
        () -> dial(LinkOptions.of(IntruderCluster.NAME, GUESS)));
    add(
        "links",
        "client that poses as a node",
        () -> greet(certificates("authority", "client", Role.CLIENT)));
    add("links", "recorded handshake, sent again", this::replay);
    if (cluster.isEncrypted()) {
      add(
          "links",
          "certificate of another authority",
          () ->
              dial(
                  LinkOptions.of(
                      IntruderCluster.NAME,
                      certificates("elsewhere", "client", Role.CLIENT).orElseThrow())));
      add(
          "links",
          "stolen node certificate, guessed secret",
          () -> greet(certificates("authority", "x", Role.NODE)));
    }
  }

  private void addOnHazelcast() {
    add(
        "hazelcast",
        "foreign Hazelcast member",
        () -> ForeignMember.join(cluster.jvms(), IntruderCluster.NAME, hazelcast));
  }

  private void addOnAdmin() {
    var stranger = new Stranger(admin);
    var host = "Host: " + admin;
    add("admin", "drain without a token", () -> stranger.request("POST /drain HTTP/1.1", host));
    add(
        "admin",
        "drain with a guessed token",
        () -> stranger.request("POST /drain HTTP/1.1", host, "Authorization: Bearer guess"));
    add(
        "admin",
        "drain from a web page of another origin",
        () -> stranger.request("POST /drain HTTP/1.1", host, "Origin: http://attacker.example"));
    add(
        "admin",
        "names by a host name that points here",
        () -> stranger.request("GET /names HTTP/1.1", "Host: attacker.example"));
    add(
        "admin",
        "body of 2 GB",
        () -> stranger.request("POST /drain HTTP/1.1", host, "Content-Length: 2147483647"));
  }

  private Optional<Certificates> certificates(String authority, String name, Role role)
      throws IOException {
    return cluster.isEncrypted()
        ? Optional.of(Certificates.in(cluster.issue(authority, name, role)))
        : Optional.empty();
  }

  /** Whether a new client is served by the attacked node now. */
  private String served() throws Exception {
    var builder = RosterClient.builder(cluster.clientOptions());
    try (var client = builder.address(links.host(), links.port()).open()) {
      if (!client.awaitConnected(SERVED_WITHIN)) {
        throw new NotRefusedException("expected a new client to be served meanwhile, got: none");
      }
      return "a new client was served meanwhile";
    }
  }

  private String dial(LinkOptions options) throws NotRefusedException {
    try (var client = RosterClient.builder(options).address(links.host(), links.port()).open()) {
      if (client.awaitConnected(REFUSED_WITHIN)) {
        throw new NotRefusedException("expected no connection, got: one to " + client.node());
      }
      return client
          .refusal()
          .orElseThrow(() -> new NotRefusedException("expected a reason, got: none"));
    }
  }

  /**
   * Greets as a node would, with a guess for the proof.
   *
   * @param certificates what the intruder has; empty if connections are not encrypted
   */
  private String greet(Optional<Certificates> certificates) throws Exception {
    var sockets =
        certificates
            .<SocketFactory>map(own -> own.context().getSocketFactory())
            .orElseGet(SocketFactory::getDefault);
    try (var socket = sockets.createSocket(links.host(), links.port())) {
      socket.setSoTimeout((int) REFUSED_WITHIN.toMillis());
      var self = new Dialler.Node(new NodeId(new NodeName("intruder"), 1));
      var laneInfo = new LaneInfo(1, 0, 3, Optional.empty());
      var random = ByteString.copyFrom(new SecureRandom().generateSeed(32));
      var answer = ask(socket, new Hello(1, 1, IntruderCluster.NAME, self, laneInfo, random));
      if (answer instanceof Challenge) {
        answer = ask(socket, new Proof(random));
      }
      if (answer instanceof Refused(RefusalCode _, String detail)) {
        return detail;
      }
      throw new NotRefusedException("expected a refusal, got: " + answer);
    }
  }

  private static LinkMessage ask(Socket socket, LinkMessage message) throws Exception {
    var frame = LinkWire.encode(message).toByteArray();
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(frame.length);
    out.write(frame);
    out.flush();
    var in = new DataInputStream(socket.getInputStream());
    return LinkWire.decode(ByteString.copyFrom(in.readNBytes(in.readInt())));
  }

  private String replay() throws Exception {
    try (var recorder = Recorder.before(links)) {
      var builder = RosterClient.builder(cluster.clientOptions());
      try (var client = builder.address("127.0.0.1", recorder.port()).open()) {
        if (!client.awaitConnected(SERVED_WITHIN)) {
          throw new NotRefusedException("expected a handshake to record, got: none");
        }
      }
      return new Stranger(links).send(recorder.sent());
    }
  }

  private String joinWithGuess() throws Exception {
    var guess = SecretFile.create(cluster.jvms().folder(), "guess").path();
    var arguments =
        List.of(
            "node",
            "--name=intruder",
            "--cluster=" + IntruderCluster.NAME,
            "--port=0",
            "--seeds=" + gossip,
            "--secret-file=" + guess);
    var intruder =
        cluster.jvms().start(JvmLaunch.of("intruder", "io.roster.node.cli.Main", arguments));
    try {
      if (intruder.awaitExit(REFUSED_WITHIN) != 1) {
        throw new NotRefusedException("expected exit code 1, got: another");
      }
      return intruder.logTail();
    } catch (TimeoutException e) {
      throw new NotRefusedException("expected the node to end, got: one that runs");
    } finally {
      intruder.kill();
    }
  }

  private static byte[] length(byte[] before) {
    return ByteBuffer.allocate(before.length + 64).put(before).putInt(Integer.MAX_VALUE).array();
  }

  /** How a Hazelcast member begins: its protocol, then the header of a packet with its length. */
  private static byte[] packet() {
    byte version = 4;
    return ByteBuffer.allocate(70)
        .put("HZC".getBytes(StandardCharsets.US_ASCII))
        .put(version)
        .putChar((char) 0)
        .putInt(-1)
        .putInt(Integer.MAX_VALUE)
        .array();
  }
}

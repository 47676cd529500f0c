package io.roster.testkit.drill.intruder;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.client.RosterClient;
import io.roster.net.options.Cookie;
import io.roster.net.options.LinkOptions;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.net.tls.Certificates;
import io.roster.net.wire.ClusterFeature;
import io.roster.net.wire.LinkMessage;
import io.roster.net.wire.LinkMessage.Challenge;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.Hello;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.LinkMessage.Proof;
import io.roster.net.wire.LinkMessage.Refused;
import io.roster.net.wire.LinkMessage.Route;
import io.roster.net.wire.LinkWire;
import io.roster.net.wire.RefusalCode;
import io.roster.node.config.HostPort;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.http.internal.HttpTokens;
import io.roster.testkit.agent.AgentEchoServer;
import io.roster.testkit.cluster.JvmLaunch;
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
  private final HostPort gossip;
  private final HostPort links;
  private final HostPort hazelcast;
  private final HostPort admin;
  private final List<Attack> attacks = new ArrayList<>();

  private Attacks(IntruderCluster cluster) {
    this.cluster = cluster;
    this.gossip = cluster.target().gossip();
    this.links = cluster.target().link();
    this.hazelcast = cluster.target().arbiter();
    this.admin = cluster.target().admin();
  }

  static List<Attack> on(IntruderCluster cluster) {
    var all = new Attacks(cluster);
    all.addWithoutCredentials();
    all.addOnGossip();
    all.addOnLinks();
    all.addOnHazelcast();
    all.addOnAdmin();
    all.addOnHttp();
    return List.copyOf(all.attacks);
  }

  private void add(String port, String what, Attack.Attempt attempt) {
    attacks.add(new Attack(port, what, attempt));
  }

  private void addWithoutCredentials() {
    add("gossip", "length of 2 GB", () -> new Attacker(gossip).send(hugeLength()));
    add("links", "length of 2 GB", () -> new Attacker(links).send(hugeLength()));
    add("hazelcast", "packet of 2 GB", () -> new Attacker(hazelcast).send(packet()));
    var ports = List.of(gossip, links, hazelcast, admin, cluster.http());
    var names = List.of("gossip", "links", "hazelcast", "admin", "http");
    for (int i = 0; i < ports.size(); i++) {
      var attacker = new Attacker(ports.get(i));
      long seed = i;
      add(names.get(i), "random bytes", () -> attacker.sendRandomBytes(seed));
      add(names.get(i), "serialised Java object", attacker::sendSerialisedObject);
      add(names.get(i), IDLE + " idle connections", () -> attacker.idle(IDLE, this::served));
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
        () -> handshake(certificates("authority", "client", Role.CLIENT)));
    add("links", "replayed handshake", this::replay);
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
          () -> handshake(certificates("authority", "x", Role.NODE)));
    }
  }

  private void addOnHazelcast() {
    add(
        "hazelcast",
        "foreign Hazelcast member",
        () -> ForeignMember.join(cluster.jvms(), IntruderCluster.NAME, hazelcast));
  }

  private void addOnAdmin() {
    var attacker = new Attacker(admin);
    var host = "Host: " + admin;
    add("admin", "drain without a token", () -> attacker.request("POST /drain HTTP/1.1", host));
    add(
        "admin",
        "drain with a guessed token",
        () -> attacker.request("POST /drain HTTP/1.1", host, "Authorization: Bearer guess"));
    add(
        "admin",
        "drain from a web page of another origin",
        () -> attacker.request("POST /drain HTTP/1.1", host, "Origin: http://attacker.example"));
    add(
        "admin",
        "DNS rebinding",
        () -> attacker.request("GET /names HTTP/1.1", "Host: attacker.example"));
    add(
        "admin",
        "body of 2 GB",
        () -> attacker.request("POST /drain HTTP/1.1", host, "Content-Length: 2147483647"));
  }

  private void addOnHttp() {
    add("http", "list without a token", () -> http("401", "GET /v1/names", "Accept: */*"));
    add(
        "http",
        "lease with a guessed token",
        () -> http("401", "POST /v1/lease", "Authorization: Bearer guess"));
    addAsGuest("token used for another verb", "403", "PUT /v1/locks/guest");
    addAsGuest("token used for another name", "403", "GET /v1/names/other");
    addAsGuest(
        "token used for another message", "403", "POST /v1/names/guest/" + AgentEchoServer.ALIAS);
    addAsGuest("guessed lease", "410", "DELETE /v1/lease");
    addAsGuest("route of the admin port", "404", "POST /drain");
    add(
        "http",
        "body of 2 GB",
        () -> http("413", "PUT /v1/names/guest", guest() + "\r\nContent-Length: 2147483647"));
    add(
        "admin",
        "drain with a token of the HTTP port",
        () -> new Attacker(admin).expect("401", "POST /drain HTTP/1.1", "Host: " + admin, guest()));
  }

  private void addAsGuest(String what, String status, String request) {
    add("http", what, () -> http(status, request, guest() + "\r\nRoster-Lease: guess"));
  }

  private String http(String status, String request, String headers) throws Exception {
    return new Attacker(cluster.http())
        .expect(status, request + " HTTP/1.1", "Host: " + cluster.http(), headers);
  }

  /** The header with a valid token that allows little. */
  private String guest() throws IOException {
    var verbs = List.of(Verb.CALL, Verb.FIND, Verb.REGISTER);
    return "Authorization: Bearer "
        + HttpTokens.issue(cluster.tokensFile(), "guest", verbs, List.of("guest"), List.of());
  }

  private Optional<Certificates> certificates(String authority, String name, Role role)
      throws IOException {
    return cluster.isEncrypted()
        ? Optional.of(Certificates.in(cluster.issue(authority, name, role)))
        : Optional.empty();
  }

  /** Checks that the attacked node still serves a new client. */
  private String served() throws Exception {
    var builder = RosterClient.builder(cluster.clientOptions());
    try (var client = builder.address(links.host(), links.port()).open()) {
      if (!client.awaitConnected(SERVED_WITHIN)) {
        throw new NotRefusedException("expected a new client to be served meanwhile, got: none");
      }
      var _ = http("200", "GET /v1/names", guest());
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

  /** Performs a node's handshake with a guessed proof, over TLS if there are certificates. */
  private String handshake(Optional<Certificates> certificates) throws Exception {
    var sockets =
        certificates
            .<SocketFactory>map(own -> own.context().getSocketFactory())
            .orElseGet(SocketFactory::getDefault);
    try (var socket = sockets.createSocket(links.host(), links.port())) {
      socket.setSoTimeout((int) REFUSED_WITHIN.toMillis());
      var self = new Dialler.Node(new NodeId(new NodeName("intruder"), 1));
      var laneInfo = new LaneInfo(1, 0, 3, Optional.empty());
      var random = ByteString.copyFrom(new SecureRandom().generateSeed(32));
      var hello =
          new Hello(
              1,
              ClusterFeature.NEWEST,
              IntruderCluster.NAME,
              self,
              laneInfo,
              random,
              new Route.Direct(),
              0);
      var reply = ask(socket, hello);
      if (reply instanceof Challenge) {
        reply = ask(socket, new Proof(random));
      }
      if (reply instanceof Refused(RefusalCode code, String detail)
          && code != RefusalCode.PROTOCOL) {
        return detail;
      }
      throw new NotRefusedException("expected a refusal of the credentials, got: " + reply);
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
    try (var recorder = RecordingProxy.before(links)) {
      var builder = RosterClient.builder(cluster.clientOptions());
      try (var client = builder.address("127.0.0.1", recorder.port()).open()) {
        if (!client.awaitConnected(SERVED_WITHIN)) {
          throw new NotRefusedException("expected a handshake to record, got: none");
        }
      }
      return new Attacker(links).send(recorder.sent());
    }
  }

  private String joinWithGuess() throws Exception {
    var guess = SecretFile.create(cluster.jvms().folder(), "guess").path();
    var arguments =
        List.of(
            "--cluster=" + IntruderCluster.NAME,
            "--port=0",
            "--seeds=" + gossip,
            "--secret-file=" + guess);
    var intruder = cluster.jvms().start(JvmLaunch.node("intruder", arguments));
    try {
      // A node also exits with 1 if it fails before it contacts the seed.
      if (intruder.awaitExit(IntruderCluster.READY_WITHIN) != 1
          || !intruder.logTail().contains("same secret")) {
        throw new NotRefusedException(
            "expected a refusal of the secret, got: " + intruder.logTail());
      }
      return intruder.logTail();
    } catch (TimeoutException e) {
      throw new NotRefusedException("the node did not exit");
    } finally {
      intruder.kill();
    }
  }

  private static byte[] hugeLength() {
    return ByteBuffer.allocate(64).putInt(Integer.MAX_VALUE).array();
  }

  /** Hazelcast's protocol marker, followed by a packet header with the maximum length. */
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

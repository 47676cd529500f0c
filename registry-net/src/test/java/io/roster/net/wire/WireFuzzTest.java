package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.net.wire.LinkMessage.Dialler;
import io.roster.net.wire.LinkMessage.LaneInfo;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoders of link messages, signals and client requests. */
class WireFuzzTest {

  private static final NodeId NODE = new NodeId(new NodeName("n1"), 77);
  private static final NodeId OTHER = new NodeId(new NodeName("n2"), 78);
  private static final ProcessName NAME = new ProcessName("shop");
  private static final Pid PID = new Pid(OTHER, 300);
  private static final Alias ALIAS = new Alias(OTHER, 9);
  private static final Ref REF = new Ref(OTHER, 4);
  private static final ByteString BYTES = ByteString.copyFromUtf8("bytes");

  private static List<byte[]> bytes(Stream<ByteString> frames) {
    return frames.map(ByteString::toByteArray).toList();
  }

  @Test
  void frames_of_a_link() {
    var laneInfo = new LaneInfo(5, 1, 4, Optional.of(3L));
    var samples =
        Stream.of(
            new LinkMessage.Hello(
                1,
                2,
                "test",
                new Dialler.Node(NODE),
                laneInfo,
                BYTES,
                new LinkMessage.Route.Direct(),
                0),
            new LinkMessage.Hello(
                1,
                2,
                "test",
                new Dialler.Client("shop"),
                laneInfo,
                BYTES,
                new LinkMessage.Route.Direct(),
                0),
            new LinkMessage.Challenge(1, "test", NODE, BYTES, 0),
            new LinkMessage.Proof(BYTES),
            new LinkMessage.Accepted(BYTES),
            new LinkMessage.Refused(RefusalCode.STALE, "a later start is known"),
            new LinkMessage.Heartbeat(),
            new LinkMessage.Goodbye("stopping"),
            new LinkMessage.Data(3, BYTES));

    Fuzz.codec(
        bytes(samples.map(LinkWire::encode)),
        bytes -> LinkWire.decode(ByteString.copyFrom(bytes)),
        message -> LinkWire.encode(message).toByteArray(),
        WireException.class);
  }

  private static Stream<ExitReason> reasons() {
    return Stream.of(
        ExitReason.normal(),
        new ExitReason.Shutdown("done"),
        new ExitReason.Crashed("boom", new EncodedDetail("string", BYTES)),
        new ExitReason.NoConnection(OTHER.name()),
        new ExitReason.Moved(PID),
        new ExitReason.NodeLeaving(OTHER.name()),
        new ExitReason.QuorumLost("default"),
        new ExitReason.NameConflict(NAME, PID),
        new ExitReason.StateUnreachable(NAME));
  }

  private static Stream<Content> contents() {
    return Stream.of(
            reasons().map(reason -> new Content.Plain(new Signal.Exit(PID, reason, true))),
            reasons().map(reason -> new Content.Plain(new Signal.Stop(PID, reason))),
            reasons().map(reason -> new Content.Plain(new Signal.Down(REF, PID, reason))),
            reasons().map(reason -> new Content.Exited(new Signal.Down(REF, PID, reason))),
            Stream.of(
                    new Signal.Down(REF, ALIAS, ExitReason.killed()),
                    new Signal.Down(REF, new Named(NAME, OTHER.name()), ExitReason.noProcess()),
                    new Signal.Link(PID),
                    new Signal.Unlink(PID, 5),
                    new Signal.Unlinked(PID, 5),
                    new Signal.Monitor(REF),
                    new Signal.Demonitor(REF))
                .map(Content.Plain::new),
            Stream.of(
                new Content.Body(
                    "string", BYTES, Optional.of(ALIAS), 5_000, CallMonitor.BEGINS, false),
                new Content.Refusal(
                    Optional.of(ALIAS), new SendResult.TooLarge(9, 8), "string", false),
                new Content.Refusal(
                    Optional.of(ALIAS), new SendResult.Overloaded(ALIAS, 8), "string", true),
                new Content.Refusal(
                    Optional.empty(), new SendResult.NotEncodable("why"), "string", true)))
        .flatMap(some -> some);
  }

  @Test
  void signals() {
    var to =
        List.<Destination>of(new Pid(NODE, 5), new Alias(NODE, 6), new Named(NAME, NODE.name()));
    var samples =
        contents()
            .flatMap(
                content ->
                    to.stream()
                        .map(it -> new SignalEnvelope(7, Optional.of(it), content, "00-ab-cd-01")));

    Fuzz.codec(
        bytes(samples.map(SignalWire::encode)),
        bytes -> SignalWire.decode(NODE, NODE, ByteString.copyFrom(bytes)),
        envelope -> SignalWire.encode(envelope).toByteArray(),
        WireException.class);
  }

  @Test
  void requests_and_replies_of_the_registry() {
    var acquire = new RegistryRequest.Acquire("id", "x", true, Map.of("k", "v"), 5, 1);
    var entry = new RegistryReply.Entry("x", PID, Map.of("k", "v"));
    fuzz(
        RegistryWire.REQUESTS,
        Stream.of(
            new RegistryRequest.RenewAll(List.of("a", "b")),
            new RegistryRequest.Audit("a", List.of(new RegistryRequest.Held("x", true))),
            acquire,
            new RegistryRequest.FindCurrent("x"),
            new RegistryRequest.Poll(1, "x", true, RegistryRequest.AfterSnapshot.FOLLOW)));
    fuzz(
        RegistryWire.REPLIES,
        Stream.of(
            new RegistryReply.Found(Optional.of(entry)),
            new RegistryReply.Renewed(List.of(new RegistryReply.Pending())),
            new RegistryReply.Changes(List.of(entry), List.of("y"), true)));
  }

  private static <T> void fuzz(RegistryWire<T> wire, Stream<T> samples) {
    Fuzz.codec(
        bytes(samples.map(wire::encode)),
        bytes -> wire.decode(ByteString.copyFrom(bytes)),
        value -> wire.encode(value).toByteArray(),
        WireException.class);
  }

  @Test
  void requests_of_a_client() {
    var samples =
        Stream.of(
                new Operation.Deliver(new Recipient.Global(NAME), "string", BYTES, true, ""),
                new Operation.Deliver(new Recipient.At(PID), "string", BYTES, false, ""),
                new Operation.Deliver(
                    new Recipient.At(new Named(NAME, NODE.name())), "string", BYTES, true, ""),
                new Operation.Whereis(NAME),
                new Operation.Sync(),
                new Operation.Registry(BYTES),
                new Operation.Listen(NAME, true),
                new Operation.Listen(NAME, false),
                new Operation.Find("cart", Operation.Find.By.NAME, "cart/ada", "", 1),
                new Operation.Find("cart", Operation.Find.By.PREFIX, "a", "ada", 100),
                new Operation.Find("cart", Operation.Find.By.TAG, "open", "ada", -1),
                new Operation.Cancel())
            .map(operation -> new Request(1, operation, 5_000, "00-ab-cd-01"));

    Fuzz.codec(
        bytes(samples.map(ClientWire::encode)),
        bytes -> ClientWire.decodeRequest(ByteString.copyFrom(bytes)),
        request -> ClientWire.encode(request).toByteArray(),
        WireException.class);
  }

  @Test
  void responses_to_a_client() {
    var answers =
        Stream.of(
            new Result.Delivered(),
            new Result.Reply("string", BYTES),
            new Result.Owner(Optional.of(PID)),
            new Result.Owner(Optional.empty()),
            new Result.Members(List.of(InetSocketAddress.createUnresolved("10.0.0.1", 7_001))),
            new Result.Published("prices", "string", BYTES, NODE, 5),
            new Result.Found(List.of("ada", "bob")),
            new Result.Offer(NODE, InetSocketAddress.createUnresolved("10.0.0.1", 7_001)),
            new Result.Synced(Map.of(NODE, 5L)),
            new Result.Leaving());
    var failures = ClientWireTest.failures().map(Result.Failure::new);

    Fuzz.codec(
        bytes(Stream.concat(answers, failures).map(it -> ClientWire.encode(new Response(1, it)))),
        bytes -> ClientWire.decodeResponse(ByteString.copyFrom(bytes)),
        response -> ClientWire.encode(response).toByteArray(),
        WireException.class);
  }
}

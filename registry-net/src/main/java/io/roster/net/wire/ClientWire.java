package io.roster.net.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import io.roster.net.wire.ClientMessage.Request;
import io.roster.net.wire.ClientMessage.Response;
import io.roster.net.wire.ClientMessage.Result;
import io.roster.proto.client.Address;
import io.roster.proto.client.Cancel;
import io.roster.proto.client.ClientRequest;
import io.roster.proto.client.ClientResponse;
import io.roster.proto.client.Deliver;
import io.roster.proto.client.Delivered;
import io.roster.proto.client.Failure;
import io.roster.proto.client.FindWorkers;
import io.roster.proto.client.FoundWorkers;
import io.roster.proto.client.LastPublication;
import io.roster.proto.client.Leaving;
import io.roster.proto.client.Members;
import io.roster.proto.client.NameOnNode;
import io.roster.proto.client.Offer;
import io.roster.proto.client.Published;
import io.roster.proto.client.Reply;
import io.roster.proto.client.Sync;
import io.roster.proto.client.Synced;
import io.roster.proto.client.TooLargeForClient;
import io.roster.proto.client.Whereabouts;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/** Encodes and decodes {@link ClientMessage}s as defined in {@code client.proto}. */
public final class ClientWire {

  private static final int PORT_MAX = 65_535;

  /** A request with an extension needs a kind too. The node ignores this name. */
  private static final String IGNORED_NAME = "roster.extension";

  private ClientWire() {}

  public static ByteString encode(Request request) {
    var proto =
        ClientRequest.newBuilder()
            .setId(request.id())
            .setBudgetMillis(request.budgetMillis())
            .setTraceparent(request.traceparent());
    switch (request.operation()) {
      case Operation.Deliver deliver when deliver.isCall() -> proto.setCall(encode(deliver));
      case Operation.Deliver deliver -> proto.setSend(encode(deliver));
      case Operation.Whereis(var name) -> proto.setWhereis(name.value());
      case Operation.Cancel() -> proto.setCancel(Cancel.getDefaultInstance());
      case Operation.Listen(var topic, boolean isOn) when isOn ->
          proto.setWhereis(IGNORED_NAME).setSubscribe(topic.value());
      case Operation.Listen(var topic, var isOn) ->
          proto.setWhereis(IGNORED_NAME).setUnsubscribe(topic.value());
      case Operation.Sync() -> proto.setWhereis(IGNORED_NAME).setSync(Sync.getDefaultInstance());
      case Operation.Find find -> proto.setWhereis(IGNORED_NAME).setFind(encode(find));
      case Operation.Registry(var bytes) -> proto.setWhereis(IGNORED_NAME).setRegistry(bytes);
    }
    return proto.build().toByteString();
  }

  private static Deliver encode(Operation.Deliver deliver) {
    var proto =
        Deliver.newBuilder()
            .setType(deliver.type())
            .setValue(deliver.value())
            .setWorkerType(deliver.workerType());
    switch (deliver.to()) {
      case Recipient.Global(var name) -> proto.setGlobal(name.value());
      case Recipient.At(Pid pid) -> proto.setPid(IdentityWire.toProto(pid));
      case Recipient.At(Named(var name, var node)) ->
          proto.setNamed(NameOnNode.newBuilder().setName(name.value()).setNode(node.value()));
      case Recipient.At(Alias alias) ->
          throw new IllegalArgumentException("expected a pid or a name, got: " + alias);
    }
    return proto.build();
  }

  private static FindWorkers.Builder encode(Operation.Find find) {
    var proto =
        FindWorkers.newBuilder().setType(find.type()).setAfter(find.after()).setLimit(find.limit());
    return switch (find.by()) {
      case NAME -> proto.setName(find.text());
      case PREFIX -> proto.setPrefix(find.text());
      case TAG -> proto.setTag(find.text());
    };
  }

  public static ByteString encode(Response response) {
    var proto = ClientResponse.newBuilder().setId(response.id());
    switch (response.result()) {
      case Result.Delivered() -> proto.setDelivered(Delivered.getDefaultInstance());
      case Result.Reply(String type, ByteString value) ->
          proto.setReply(Reply.newBuilder().setType(type).setValue(value));
      case Result.Owner(var pid) -> {
        var whereabouts = Whereabouts.newBuilder();
        pid.ifPresent(found -> whereabouts.setPid(IdentityWire.toProto(found)));
        proto.setWhereabouts(whereabouts);
      }
      case Result.Failure(var failure, FailureCode code) ->
          proto.setFailure(encode(failure).setCode(Failure.Code.valueOf(code.name())));
      case Result.Members(var addresses) -> {
        var members = Members.newBuilder();
        addresses.forEach(address -> members.addAddresses(encode(address)));
        proto.setMembers(members);
      }
      case Result.Leaving() -> proto.setLeaving(Leaving.getDefaultInstance());
      case Result.Offer(var node, var address) ->
          proto.setOffer(
              Offer.newBuilder().setNode(IdentityWire.toProto(node)).setAddress(encode(address)));
      case Result.Synced synced -> proto.setSynced(encode(synced));
      case Result.Published published ->
          proto.setPublished(
              Published.newBuilder()
                  .setTopic(published.topic())
                  .setType(published.type())
                  .setValue(published.value())
                  .setOrigin(IdentityWire.toProto(published.origin()))
                  .setSerial(published.serial()));
      case Result.Found(var ids) -> proto.setFound(FoundWorkers.newBuilder().addAllIds(ids));
    }
    return proto.build().toByteString();
  }

  private static Address.Builder encode(InetSocketAddress address) {
    String host =
        address.isUnresolved() ? address.getHostString() : address.getAddress().getHostAddress();
    return Address.newBuilder().setHost(host).setPort(address.getPort());
  }

  private static Synced.Builder encode(Result.Synced synced) {
    var proto = Synced.newBuilder();
    synced
        .published()
        .forEach(
            (origin, serial) ->
                proto.addPublications(
                    LastPublication.newBuilder()
                        .setOrigin(IdentityWire.toProto(origin))
                        .setSerial(serial)));
    return proto;
  }

  private static Failure.Builder encode(CallFailure failure) {
    var proto = Failure.newBuilder();
    return switch (failure) {
      case CallFailure.NoSuchName(var name) -> proto.setNoSuchName(name.value());
      case CallFailure.ServerDown(var server, ExitReason.NoProcess()) ->
          proto.setNoSuchProcess(String.valueOf(server));
      case CallFailure.ServerDown(var server, ExitReason.StateUnreachable(var worker)) ->
          proto.setStateUnreachable(worker.value());
      case CallFailure.ServerDown(var server, ExitReason.Crashed crash) when server == null ->
          proto.setServerDown(ExitReasonWire.bounded(crash.summary()));
      case CallFailure.ServerDown(var server, var reason) ->
          proto.setServerDown(ExitReasonWire.bounded(server + ": " + reason));
      case CallFailure.NotSent(String detail) -> proto.setNoConnection(detail);
      case CallFailure.Overloaded(var server, long queued) -> proto.setOverloaded(queued);
      case CallFailure.TooLarge(long bytes, long bytesMax) ->
          proto.setTooLarge(TooLargeForClient.newBuilder().setBytes(bytes).setBytesMax(bytesMax));
      case CallFailure.NotEncodable(String detail) -> proto.setRefused(detail);
      case CallFailure.CallingSelf callingSelf -> proto.setRefused(failure.toString());
      case CallFailure.ConnectionLost(var node) ->
          proto.setUnknown("the link to node " + node + " was lost");
      case CallFailure.TimedOut timedOut -> proto.setUnknown("no reply in time");
      case CallFailure.Cancelled cancelled -> proto.setUnknown("no reply in time");
      case CallFailure.Unknown(String detail) -> proto.setUnknown(detail);
    };
  }

  public static Request decodeRequest(ByteString frame) throws WireException {
    ClientRequest proto;
    try {
      proto = ClientRequest.parseFrom(frame);
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("malformed client request", e);
    }
    Operation operation =
        switch (proto.getKindCase()) {
          case SEND -> decode(proto.getSend(), false);
          case CALL -> decode(proto.getCall(), true);
          case WHEREIS -> decodeExtended(proto);
          case CANCEL -> new Operation.Cancel();
          case KIND_NOT_SET -> throw new WireException("unknown kind of client request");
        };
    return new Request(proto.getId(), operation, proto.getBudgetMillis(), proto.getTraceparent());
  }

  private static Operation decodeExtended(ClientRequest proto) throws WireException {
    return switch (proto.getExtensionCase()) {
      case SUBSCRIBE -> new Operation.Listen(IdentityWire.processName(proto.getSubscribe()), true);
      case UNSUBSCRIBE ->
          new Operation.Listen(IdentityWire.processName(proto.getUnsubscribe()), false);
      case REGISTRY -> new Operation.Registry(proto.getRegistry());
      case SYNC -> new Operation.Sync();
      case FIND -> decode(proto.getFind());
      case EXTENSION_NOT_SET -> new Operation.Whereis(IdentityWire.processName(proto.getWhereis()));
    };
  }

  private static Operation decode(FindWorkers find) throws WireException {
    return switch (find.getByCase()) {
      case NAME -> find(find, Operation.Find.By.NAME, find.getName());
      case PREFIX -> find(find, Operation.Find.By.PREFIX, find.getPrefix());
      case TAG -> find(find, Operation.Find.By.TAG, find.getTag());
      case BY_NOT_SET -> throw new WireException("search without a name, a prefix or a tag");
    };
  }

  private static Operation find(FindWorkers find, Operation.Find.By by, String text) {
    return new Operation.Find(find.getType(), by, text, find.getAfter(), find.getLimit());
  }

  private static Operation decode(Deliver deliver, boolean isCall) throws WireException {
    Recipient to =
        switch (deliver.getToCase()) {
          case GLOBAL -> new Recipient.Global(IdentityWire.processName(deliver.getGlobal()));
          case PID -> new Recipient.At(IdentityWire.fromProto(deliver.getPid()));
          case NAMED ->
              new Recipient.At(
                  new Named(
                      IdentityWire.processName(deliver.getNamed().getName()),
                      IdentityWire.nodeName(deliver.getNamed().getNode())));
          case TO_NOT_SET -> throw new WireException("client request without a recipient");
        };
    return new Operation.Deliver(
        to, deliver.getType(), deliver.getValue(), isCall, deliver.getWorkerType());
  }

  public static Response decodeResponse(ByteString frame) throws WireException {
    ClientResponse proto;
    try {
      proto = ClientResponse.parseFrom(frame);
    } catch (InvalidProtocolBufferException e) {
      throw new WireException("malformed response", e);
    }
    Result result =
        switch (proto.getKindCase()) {
          case DELIVERED -> new Result.Delivered();
          case REPLY -> new Result.Reply(proto.getReply().getType(), proto.getReply().getValue());
          case WHEREABOUTS ->
              new Result.Owner(
                  proto.getWhereabouts().hasPid()
                      ? Optional.of(IdentityWire.fromProto(proto.getWhereabouts().getPid()))
                      : Optional.empty());
          case FAILURE -> decodeWithCode(proto.getFailure());
          case MEMBERS -> decode(proto.getMembers());
          case LEAVING -> new Result.Leaving();
          case OFFER ->
              new Result.Offer(
                  IdentityWire.fromProto(proto.getOffer().getNode()),
                  decode(proto.getOffer().getAddress()));
          case SYNCED -> decode(proto.getSynced());
          case PUBLISHED -> decode(proto.getPublished());
          case FOUND -> new Result.Found(List.copyOf(proto.getFound().getIdsList()));
          case KIND_NOT_SET -> throw new WireException("unknown kind of response");
        };
    return new Response(proto.getId(), result);
  }

  private static Result.Published decode(Published published) throws WireException {
    return new Result.Published(
        published.getTopic(),
        published.getType(),
        published.getValue(),
        IdentityWire.fromProto(published.getOrigin()),
        published.getSerial());
  }

  private static Result.Members decode(Members members) throws WireException {
    var addresses = new ArrayList<InetSocketAddress>();
    for (Address address : members.getAddressesList()) {
      addresses.add(decode(address));
    }
    return new Result.Members(addresses);
  }

  private static InetSocketAddress decode(Address address) throws WireException {
    if (address.getPort() <= 0 || address.getPort() > PORT_MAX) {
      throw new WireException("expected a port, got: " + address.getPort());
    }
    return InetSocketAddress.createUnresolved(address.getHost(), address.getPort());
  }

  private static Result.Synced decode(Synced synced) throws WireException {
    var published = new LinkedHashMap<NodeId, Long>();
    for (LastPublication last : synced.getPublicationsList()) {
      published.put(IdentityWire.fromProto(last.getOrigin()), last.getSerial());
    }
    return new Result.Synced(published);
  }

  private static Result.Failure decodeWithCode(Failure proto) throws WireException {
    CallFailure failure = decode(proto);
    return new Result.Failure(
        failure,
        switch (proto.getCode()) {
          case UNSTATED -> FailurePhrases.codeOf(failure);
          case NODE_UNAVAILABLE -> FailureCode.NODE_UNAVAILABLE;
          case REPLY_UNUSABLE -> FailureCode.REPLY_UNUSABLE;
          case OTHER, UNRECOGNIZED -> FailureCode.OTHER;
        });
  }

  private static CallFailure decode(Failure failure) throws WireException {
    return switch (failure.getKindCase()) {
      case NO_SUCH_NAME ->
          new CallFailure.NoSuchName(IdentityWire.processName(failure.getNoSuchName()));
      case NO_SUCH_PROCESS -> new CallFailure.ServerDown(null, ExitReason.noProcess());
      case SERVER_DOWN ->
          new CallFailure.ServerDown(null, new ExitReason.Crashed(failure.getServerDown()));
      case STATE_UNREACHABLE -> {
        var worker = IdentityWire.processName(failure.getStateUnreachable());
        yield new CallFailure.ServerDown(null, new ExitReason.StateUnreachable(worker));
      }
      case NO_CONNECTION -> new CallFailure.NotSent(failure.getNoConnection());
      case OVERLOADED -> new CallFailure.Overloaded(null, failure.getOverloaded());
      case TOO_LARGE ->
          new CallFailure.TooLarge(
              failure.getTooLarge().getBytes(), failure.getTooLarge().getBytesMax());
      case REFUSED -> new CallFailure.NotEncodable(failure.getRefused());
      case UNKNOWN -> new CallFailure.Unknown(failure.getUnknown());
      case KIND_NOT_SET -> new CallFailure.Unknown("unknown kind of failure");
    };
  }
}

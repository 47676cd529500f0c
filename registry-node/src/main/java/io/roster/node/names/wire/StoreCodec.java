package io.roster.node.names.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.roster.core.identity.ProcessName;
import io.roster.net.wire.WireException;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.proto.names.Freed;
import io.roster.proto.names.StoreAnswers;
import io.roster.proto.names.StoreOperations;
import io.roster.proto.names.Take;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Encodes and decodes the records, operations and results of the name store. */
public final class StoreCodec {

  private StoreCodec() {}

  public static byte[] encode(StoredName stored) {
    var builder = io.roster.proto.names.StoredName.newBuilder();
    switch (stored) {
      case StoredName.Held(var claim) -> builder.setHeld(ClaimCodec.encode(claim));
      case StoredName.Freed(var name, long epoch, var id) ->
          builder.setFreed(
              Freed.newBuilder()
                  .setName(name.value())
                  .setEpoch(epoch)
                  .setId(ClaimCodec.encode(id)));
    }
    return builder.build().toByteArray();
  }

  /** Reads only the tag of a record's one field. */
  public static boolean isFreed(byte[] stored) {
    return stored.length > 0
        && WireFormat.getTagFieldNumber(stored[0])
            == io.roster.proto.names.StoredName.FREED_FIELD_NUMBER;
  }

  public static StoredName decodeStored(byte[] bytes) throws WireException {
    try {
      var stored = io.roster.proto.names.StoredName.parseFrom(bytes);
      return switch (stored.getStateCase()) {
        case HELD -> new StoredName.Held(ClaimCodec.decode(stored.getHeld()));
        case FREED ->
            new StoredName.Freed(
                new ProcessName(stored.getFreed().getName()),
                stored.getFreed().getEpoch(),
                ClaimCodec.decode(stored.getFreed().getId()));
        case STATE_NOT_SET -> throw ClaimCodec.unknownKind();
      };
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("a name store record", e);
    }
  }

  public static byte[] encode(StoreOperation operation) {
    return toProto(operation).toByteArray();
  }

  public static byte[] encodeOperations(List<StoreOperation> operations) {
    var builder = StoreOperations.newBuilder();
    operations.forEach(operation -> builder.addOperations(toProto(operation)));
    return builder.build().toByteArray();
  }

  private static io.roster.proto.names.StoreOperation toProto(StoreOperation operation) {
    var builder = io.roster.proto.names.StoreOperation.newBuilder();
    switch (operation) {
      case StoreOperation.Take(var claim, var over, boolean isNewToken) ->
          builder.setTake(take(ClaimCodec.encode(claim), over).setIsNewToken(isNewToken));
      case StoreOperation.WriteBack(var claim, var over) ->
          builder.setWriteBack(take(ClaimCodec.encode(claim), over));
      case StoreOperation.Release(var name, var id) ->
          builder.getReleaseBuilder().setName(name.value()).setId(ClaimCodec.encode(id));
      case StoreOperation.Find(var name) -> builder.setFind(name.value());
    }
    return builder.build();
  }

  public static StoreOperation decodeOperation(byte[] bytes) throws WireException {
    try {
      return fromProto(io.roster.proto.names.StoreOperation.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("a name store operation", e);
    }
  }

  public static List<StoreOperation> decodeOperations(byte[] bytes) throws WireException {
    try {
      var operations = new ArrayList<StoreOperation>();
      for (var operation : StoreOperations.parseFrom(bytes).getOperationsList()) {
        operations.add(fromProto(operation));
      }
      return operations;
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("name store operations", e);
    }
  }

  private static StoreOperation fromProto(io.roster.proto.names.StoreOperation operation) {
    return switch (operation.getKindCase()) {
      case TAKE ->
          new StoreOperation.Take(
              ClaimCodec.decode(operation.getTake().getClaim()),
              over(operation.getTake()),
              operation.getTake().getIsNewToken());
      case WRITE_BACK ->
          new StoreOperation.WriteBack(
              ClaimCodec.decode(operation.getWriteBack().getClaim()),
              over(operation.getWriteBack()));
      case RELEASE ->
          new StoreOperation.Release(
              new ProcessName(operation.getRelease().getName()),
              ClaimCodec.decode(operation.getRelease().getId()));
      case FIND -> new StoreOperation.Find(new ProcessName(operation.getFind()));
      case KIND_NOT_SET -> throw ClaimCodec.unknownKind();
    };
  }

  /** Rejects store failures, which only {@link StoreFrame} can carry. */
  public static byte[] encode(StoreAnswer answer) {
    return toProto(answer).toByteArray();
  }

  /** Leaves out the claims that the operations have. */
  public static byte[] encodeAnswers(List<StoreOperation> operations, List<StoreAnswer> answers) {
    var builder = StoreAnswers.newBuilder();
    for (int i = 0; i < answers.size(); i++) {
      if (answers.get(i) instanceof StoreAnswer.Granted(var claim)
          && !(operations.get(i) instanceof StoreOperation.Release)
          && claim.equals(claimOf(operations.get(i)).withEpoch(claim.epoch()))) {
        builder.addAnswers(
            io.roster.proto.names.StoreAnswer.newBuilder().setGrantedEpoch(claim.epoch()));
      } else {
        builder.addAnswers(toProto(answers.get(i)));
      }
    }
    return builder.build().toByteArray();
  }

  public static List<StoreAnswer> decodeAnswers(List<StoreOperation> operations, byte[] bytes)
      throws WireException {
    try {
      var parsed = StoreAnswers.parseFrom(bytes).getAnswersList();
      if (parsed.size() != operations.size()) {
        throw new IllegalArgumentException(parsed.size() + " for " + operations.size());
      }
      var answers = new ArrayList<StoreAnswer>(parsed.size());
      for (int i = 0; i < parsed.size(); i++) {
        var answer = parsed.get(i);
        answers.add(
            answer.hasGrantedEpoch()
                ? new StoreAnswer.Granted(
                    claimOf(operations.get(i)).withEpoch(answer.getGrantedEpoch()))
                : fromProto(answer));
      }
      return answers;
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("name store replies", e);
    }
  }

  private static Claim claimOf(StoreOperation operation) {
    return switch (operation) {
      case StoreOperation.Take take -> take.candidate();
      case StoreOperation.WriteBack write -> write.claim();
      case StoreOperation.Release _, StoreOperation.Find _ ->
          throw new IllegalArgumentException("a grant for " + operation);
    };
  }

  private static io.roster.proto.names.StoreAnswer toProto(StoreAnswer answer) {
    var builder = io.roster.proto.names.StoreAnswer.newBuilder();
    switch (answer) {
      case StoreAnswer.Granted(var claim) -> builder.setGranted(ClaimCodec.encode(claim));
      case StoreAnswer.Taken(var claim) -> builder.setTaken(ClaimCodec.encode(claim));
      case StoreAnswer.Ended(var id, long epoch) ->
          builder.setEnded(Freed.newBuilder().setEpoch(epoch).setId(ClaimCodec.encode(id)));
      case StoreAnswer.Released() -> builder.setReleased(true);
      case StoreAnswer.Unavailable _, StoreAnswer.Indeterminate _ ->
          throw new IllegalArgumentException("expected a reply of a record, got: " + answer);
    }
    return builder.build();
  }

  public static StoreAnswer decodeAnswer(byte[] bytes) throws WireException {
    try {
      return fromProto(io.roster.proto.names.StoreAnswer.parseFrom(bytes));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("a name store reply", e);
    }
  }

  private static StoreAnswer fromProto(io.roster.proto.names.StoreAnswer answer) {
    return switch (answer.getKindCase()) {
      case GRANTED -> new StoreAnswer.Granted(ClaimCodec.decode(answer.getGranted()));
      case TAKEN -> new StoreAnswer.Taken(ClaimCodec.decode(answer.getTaken()));
      case ENDED ->
          new StoreAnswer.Ended(
              ClaimCodec.decode(answer.getEnded().getId()), answer.getEnded().getEpoch());
      case RELEASED -> new StoreAnswer.Released();
      case GRANTED_EPOCH, KIND_NOT_SET -> throw ClaimCodec.unknownKind();
    };
  }

  private static Take.Builder take(io.roster.proto.names.Claim claim, Set<RegistrationId> over) {
    var builder = Take.newBuilder().setClaim(claim);
    over.forEach(id -> builder.addOver(ClaimCodec.encode(id)));
    return builder;
  }

  private static Set<RegistrationId> over(Take take) {
    return take.getOverCount() == 0
        ? Set.of()
        : take.getOverList().stream()
            .map(ClaimCodec::decode)
            .collect(Collectors.toUnmodifiableSet());
  }
}

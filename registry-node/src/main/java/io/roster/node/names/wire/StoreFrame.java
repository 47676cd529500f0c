package io.roster.node.names.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.net.wire.WireException;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;

/** A store operation that is forwarded to a peer, or its result. */
public sealed interface StoreFrame {

  record Submit(long request, StoreOperation operation) implements StoreFrame {}

  record Answer(long request, StoreAnswer answer) implements StoreFrame {}

  default ByteString encode() {
    var frame = io.roster.proto.names.StoreFrame.newBuilder();
    switch (this) {
      case Submit(long request, var operation) ->
          frame.setRequest(request).setOperation(ByteString.copyFrom(StoreCodec.encode(operation)));
      case Answer(long request, StoreAnswer.Unavailable(String detail)) ->
          frame.setRequest(request).setUnavailable(detail);
      case Answer(long request, StoreAnswer.Indeterminate(String detail)) ->
          frame.setRequest(request).setIndeterminate(detail);
      case Answer(long request, var answer) ->
          frame.setRequest(request).setAnswer(ByteString.copyFrom(StoreCodec.encode(answer)));
    }
    return frame.build().toByteString();
  }

  static StoreFrame decode(ByteString bytes) throws WireException {
    try {
      var frame = io.roster.proto.names.StoreFrame.parseFrom(bytes);
      long request = frame.getRequest();
      return switch (frame.getKindCase()) {
        case OPERATION ->
            new Submit(request, StoreCodec.decodeOperation(frame.getOperation().toByteArray()));
        case ANSWER ->
            new Answer(request, StoreCodec.decodeAnswer(frame.getAnswer().toByteArray()));
        case UNAVAILABLE ->
            new Answer(request, new StoreAnswer.Unavailable(frame.getUnavailable()));
        case INDETERMINATE ->
            new Answer(request, new StoreAnswer.Indeterminate(frame.getIndeterminate()));
        case KIND_NOT_SET -> throw ClaimCodec.unknownKind();
      };
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      throw WireException.expected("a name store frame", e);
    }
  }
}

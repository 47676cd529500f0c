package io.roster.node.names.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.node.names.store.StoreAnswer;
import io.roster.node.names.store.StoreOperation;

/** An operation that a peer is to submit to its name store, or the answer. */
public sealed interface StoreFrame {

  /** The operation. */
  record Submit(long request, StoreOperation operation) implements StoreFrame {}

  /** Its answer. */
  record Answer(long request, StoreAnswer answer) implements StoreFrame {}

  /** This frame as bytes. */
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

  /** The frame in {@code bytes}. */
  static StoreFrame decode(ByteString bytes) throws MalformedNamesException {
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
        case KIND_NOT_SET -> throw StoreCodec.unknown("frame");
      };
    } catch (InvalidProtocolBufferException e) {
      throw StoreCodec.malformed("frame", e);
    }
  }
}

package io.roster.node.groups.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.roster.net.wire.WireException;

/** An encoded message, with the alias of its type, for the subscribers of a topic. */
public record Publication(
    String topic, String type, ByteString value, long serial, long publisher) {

  public ByteString encode() {
    return io.roster.proto.groups.Publication.newBuilder()
        .setTopic(topic)
        .setType(type)
        .setValue(value)
        .setSerial(serial)
        .setPublisher(publisher)
        .build()
        .toByteString();
  }

  public static Publication decode(ByteString frame) throws WireException {
    try {
      var parsed = io.roster.proto.groups.Publication.parseFrom(frame);
      return new Publication(
          parsed.getTopic(),
          parsed.getType(),
          parsed.getValue(),
          parsed.getSerial(),
          parsed.getPublisher());
    } catch (InvalidProtocolBufferException e) {
      throw WireException.expected("a publication", e);
    }
  }
}

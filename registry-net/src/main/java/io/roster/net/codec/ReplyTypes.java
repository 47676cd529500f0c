package io.roster.net.codec;

import com.google.protobuf.MessageLite;
import io.roster.core.server.ReplyTo;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.List;
import java.util.stream.Stream;

/** Finds the reply types of a message: {@code Total} for a component {@code ReplyTo<Total>}. */
final class ReplyTypes {

  private ReplyTypes() {}

  /** The reply types of {@code message} and its variants that need an alias. */
  static List<Class<?>> of(Class<?> message) {
    Stream<Class<?>> records =
        message.isSealed() ? CodecFactory.leaves(message).stream() : Stream.of(message);
    return records
        .filter(Class::isRecord)
        .flatMap(type -> Stream.of(type.getRecordComponents()))
        .filter(component -> component.getType() == ReplyTo.class)
        .map(RecordComponent::getGenericType)
        .flatMap(ReplyTypes::messages)
        .distinct()
        .toList();
  }

  /** The classes in {@code type} that are messages: {@code Total} in {@code List<Total>}. */
  private static Stream<Class<?>> messages(Type type) {
    return switch (type) {
      case ParameterizedType generic ->
          Stream.concat(
              messages(generic.getRawType()),
              Stream.of(generic.getActualTypeArguments()).flatMap(ReplyTypes::messages));
      case Class<?> raw when isMessage(raw) -> Stream.of(raw);
      default -> Stream.empty();
    };
  }

  static boolean isMessage(Class<?> type) {
    return type.isRecord()
        || type.isEnum()
        || (type.isInterface() && type.isSealed())
        || MessageLite.class.isAssignableFrom(type);
  }
}

package io.roster.node.common.internal.json;

import com.google.common.collect.Iterables;
import com.google.common.graph.Traverser;
import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The types that an {@code Any} may name: those in the {@code .proto} files that the given classes
 * use or import. So no text from a request loads a class. Not thread-safe.
 */
final class PackedTypes {

  private static final List<Class<?>> WELL_KNOWN =
      List.of(
          Any.class,
          Duration.class,
          Empty.class,
          FieldMask.class,
          StringValue.class,
          Struct.class,
          Timestamp.class);

  private final Iterable<Class<?>> roots;
  private final Map<String, Descriptor> byName = new HashMap<>();

  PackedTypes(Class<?> declared, Iterable<Class<?>> registered) {
    roots = Iterables.concat(List.of(declared), registered, WELL_KNOWN);
  }

  Map<String, Descriptor> all() {
    if (byName.isEmpty()) {
      for (Object part : Traverser.<Object>forGraph(PackedTypes::partsOf).breadthFirst(roots)) {
        if (part instanceof Descriptor type) {
          byName.putIfAbsent(type.getFullName(), type);
        }
      }
    }
    return byName;
  }

  Descriptor find(JsonField url) {
    String what = "type.googleapis.com/ and the full name of a registered protobuf message";
    String text = url.text(what);
    Descriptor type = all().get(text.substring(text.lastIndexOf('/') + 1));
    if (type == null || !text.contains("/")) {
      throw url.expected(what);
    }
    return type;
  }

  private static Iterable<?> partsOf(Object whole) {
    return switch (whole) {
      case FileDescriptor file -> Iterables.concat(file.getMessageTypes(), file.getDependencies());
      case Descriptor type -> Iterables.concat(type.getNestedTypes(), List.of(type.getFile()));
      case ParameterizedType type ->
          Iterables.concat(List.of(type.getActualTypeArguments()), List.of(type.getRawType()));
      case Class<?> type when type.isSealed() -> List.of(type.getPermittedSubclasses());
      case Class<?> type when type.isRecord() ->
          Stream.of(type.getRecordComponents()).map(RecordComponent::getGenericType).toList();
      case Class<?> type when isGenerated(type) ->
          List.of(
              Internal.getDefaultInstance(type.asSubclass(Message.class)).getDescriptorForType());
      default -> List.of();
    };
  }

  private static boolean isGenerated(Class<?> type) {
    return Message.class.isAssignableFrom(type) && !Modifier.isAbstract(type.getModifiers());
  }
}

package io.roster.node.common.internal.json;

import com.google.common.collect.Iterables;
import com.google.common.graph.Traverser;
import com.google.protobuf.Any;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Internal;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import com.google.protobuf.TypeRegistry;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;

/**
 * The types that an {@code Any} may name: those in the {@code .proto} files that the given classes
 * use or import. So no text from a request loads a class.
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

  private PackedTypes() {}

  static TypeRegistry of(Class<?> declared, Iterable<Class<?>> registered) {
    var registry = TypeRegistry.newBuilder();
    Iterable<Class<?>> roots = Iterables.concat(List.of(declared), registered, WELL_KNOWN);
    for (Object part : Traverser.<Object>forGraph(PackedTypes::partsOf).breadthFirst(roots)) {
      if (part instanceof Descriptor type) {
        registry.add(type); // with its whole file, and the files that it imports
      }
    }
    return registry.build();
  }

  private static Iterable<?> partsOf(Object whole) {
    return switch (whole) {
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

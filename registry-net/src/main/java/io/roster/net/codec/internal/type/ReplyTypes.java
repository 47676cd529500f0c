package io.roster.net.codec.internal.type;

import com.google.common.reflect.TypeToken;
import com.google.protobuf.MessageLite;
import io.roster.core.internal.log.Loggers;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.codec.Conversion;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Finds the reply types of the registered messages, such as {@code Total} for a {@code
 * ReplyTo<Total>}, and gives them aliases. Not thread-safe.
 *
 * <p>A caller of release 7 needs the alias that it derives itself, and others do not: see {@link
 * DeclaredReply}.
 */
public final class ReplyTypes {

  private static final Logger LOG = Loggers.of(MessageTypes.class);

  /**
   * A class in a reply that needs an alias.
   *
   * @param owner the record that has the {@code ReplyTo}
   * @param isDirect whether the owner is the message or a variant, and the reply type names the
   *     class. These get their aliases first, so that no other class can take one.
   */
  private record Need(String alias, Class<?> owner, Type reply, Class<?> type, boolean isDirect) {}

  private final Map<String, Class<?>> registered;
  private final Map<Class<?>, Conversion> added;
  private final Map<String, Class<?>> derived = new LinkedHashMap<>();
  private final Set<Need> needs = new LinkedHashSet<>();
  private final Map<Class<?>, String> problems = new HashMap<>();

  public ReplyTypes(Map<String, Class<?>> registered, Map<Class<?>, Conversion> added) {
    this.registered = new LinkedHashMap<>(registered);
    this.added = added;
    registered.forEach((alias, type) -> new Search(alias, type).inMessage(type, type));
  }

  public static boolean isMessage(Class<?> type) {
    return type.isRecord()
        || type.isEnum()
        || (type.isInterface() && type.isSealed())
        || MessageLite.class.isAssignableFrom(type);
  }

  /** The registered types and their reply types. Warns of those that cannot be encoded. */
  public AliasTable buildTable() {
    addAliases(true);
    addAliases(false);
    needs.forEach(this::addFurtherAlias);
    var table = new AliasTable(registered, derived, added);
    needs.forEach(need -> requireAlias(need, table));
    warnOfUnencodable(table);
    return table;
  }

  private void addAliases(boolean isDirect) {
    var usedBy = new LinkedHashMap<Class<?>, Set<String>>();
    Set<Class<?>> known = variants();
    known.addAll(registered.values());
    for (Need need : needs) {
      if (need.isDirect() == isDirect
          && isMessage(need.type())
          && !known.contains(need.type())
          && isEncodable(need.type())) {
        usedBy.computeIfAbsent(need.type(), absent -> new LinkedHashSet<>()).add(need.alias());
      }
    }
    usedBy.forEach(
        (type, aliases) -> {
          try {
            addAlias(type, List.copyOf(aliases), isDirect);
          } catch (IllegalArgumentException e) {
            if (isDirect && !AliasTable.isBuiltIn(type)) {
              throw e;
            }
            problems.put(type, String.valueOf(e.getMessage()));
          }
        });
  }

  private void addAlias(Class<?> type, List<String> usedBy, boolean isDirect) {
    if (usedBy.size() > 1 || (!isDirect && variantsOf(type).anyMatch(variants()::contains))) {
      return; // it gets only further aliases
    }
    String alias = aliasOf(usedBy.getFirst(), type);
    AliasTable.requireFree(registered, alias, type);
    registered.put(alias, type);
    derived.put(alias, type);
  }

  /**
   * Adds an alias for a reply type that several messages use. Each message has its own alias for
   * the type, so stored and sent replies stay readable when another message starts to use it.
   */
  private void addFurtherAlias(Need need) {
    Class<?> type = need.type();
    String alias = aliasOf(need.alias(), type);
    if (isMessage(type)
        && !added.containsKey(type)
        && !registered.containsKey(alias)
        && !derived.containsKey(alias)
        && isEncodable(type)) {
      derived.put(alias, type);
    }
  }

  /** Another class of the same name may have taken each alias of a shared type. */
  private void requireAlias(Need need, AliasTable table) {
    Class<?> type = need.type();
    if (need.isDirect() && isMessage(type) && !table.hasInstanceOf(type) && isEncodable(type)) {
      throw new IllegalArgumentException(
          "alias %s: already registered, got: %s"
              .formatted(aliasOf(need.alias(), type), type.getName()));
    }
  }

  private static String aliasOf(String message, Class<?> reply) {
    return message + "." + CodecFactory.wireName(reply);
  }

  private Set<Class<?>> variants() {
    var variants = new HashSet<Class<?>>();
    registered.values().forEach(type -> variantsOf(type).forEach(variants::add));
    return variants;
  }

  private Stream<Class<?>> variantsOf(Class<?> type) {
    return type.isInterface() && type.isSealed() && !added.containsKey(type)
        ? CodecFactory.leaves(type).stream()
        : Stream.empty();
  }

  private boolean isEncodable(Class<?> type) {
    try {
      var unused =
          new CodecFactory(new DynamicCodec(), added, false).body(type, type.getSimpleName());
      return true;
    } catch (IllegalArgumentException e) {
      problems.put(type, String.valueOf(e.getMessage()));
      return false;
    }
  }

  /** It is no error, because such a reply reaches a caller on the same node. */
  private void warnOfUnencodable(AliasTable table) {
    var warned = new HashSet<List<Type>>();
    for (Need need : needs) {
      if (!table.hasInstanceOf(need.type()) && warned.add(List.of(need.owner(), need.reply()))) {
        String missing = need.type().getTypeName() + " has no codec" + CodecFactory.OTHER_CLASSES;
        LOG.warn(
            "message {} ({}): its reply type {} cannot be encoded, so only a caller on the same"
                + " node gets the reply: {}",
            need.alias(),
            need.owner().getSimpleName(),
            need.reply().getTypeName(),
            problems.getOrDefault(need.type(), missing));
      }
    }
  }

  /** Searches one registered type. */
  private final class Search {
    private final String alias;
    private final Set<Class<?>> direct = new HashSet<>();
    private final Set<Class<?>> visited = new HashSet<>();

    Search(String alias, Class<?> message) {
      this.alias = alias;
      direct.add(message);
      variantsOf(message).forEach(direct::add);
    }

    void inMessage(Type type, Class<?> owner) {
      Class<?> raw = TypeToken.of(type).getRawType();
      if (raw == ReplyTo.class) {
        arguments(type).forEach(reply -> inReply(owner, reply, false));
        return;
      }
      arguments(type).forEach(argument -> inMessage(argument, owner));
      if (added.containsKey(raw) || !visited.add(raw)) {
        return;
      }
      variantsOf(raw).forEach(variant -> inMessage(variant, variant));
      for (RecordComponent component : components(raw)) {
        if (component.getType() == ReplyTo.class) {
          arguments(component.getGenericType())
              .forEach(reply -> inReply(raw, reply, direct.contains(raw)));
        } else {
          inMessage(component.getGenericType(), raw);
        }
      }
    }

    private void inReply(Class<?> owner, Type reply, boolean isDirect) {
      var found = new ArrayList<Class<?>>();
      collect(reply, true, found, new HashSet<>());
      List<Class<?>> named = named(reply).toList();
      found.forEach(
          type -> needs.add(new Need(alias, owner, reply, type, isDirect && named.contains(type))));
      inMessage(reply, owner);
    }

    /**
     * Collects the classes that are sent with an alias: the reply itself, and the type arguments of
     * a class that is encoded without knowing them.
     */
    private void collect(Type type, boolean isDynamic, List<Class<?>> found, Set<Class<?>> seen) {
      Class<?> raw = TypeToken.of(type).getRawType();
      if (raw == ReplyTo.class && !isDynamic) {
        return;
      }
      if (isDynamic && raw != Object.class) {
        found.add(raw);
      }
      if (added.containsKey(raw)) {
        return;
      }
      arguments(type).forEach(part -> collect(part, isDynamic || isMessage(raw), found, seen));
      if (seen.add(raw)) {
        variantsOf(raw).forEach(variant -> collect(variant, false, found, seen));
        components(raw).forEach(part -> collect(part.getGenericType(), false, found, seen));
      }
    }
  }

  /** The classes that {@code type} spells out: {@code List} and {@code Total} for a list. */
  private static Stream<Class<?>> named(Type type) {
    return switch (type) {
      case ParameterizedType generic ->
          Stream.concat(
              named(generic.getRawType()), arguments(type).stream().flatMap(ReplyTypes::named));
      case Class<?> raw -> Stream.of(raw);
      default -> Stream.empty();
    };
  }

  static Type upperBound(Type type) {
    return switch (type) {
      case WildcardType wildcard -> upperBound(wildcard.getUpperBounds()[0]);
      case TypeVariable<?> variable -> upperBound(variable.getBounds()[0]);
      default -> type;
    };
  }

  /** The type arguments, or the component of an array of objects. */
  public static List<Type> arguments(Type type) {
    return switch (type) {
      case ParameterizedType generic -> List.of(generic.getActualTypeArguments());
      case WildcardType wildcard -> arguments(wildcard.getUpperBounds()[0]);
      case GenericArrayType array -> List.of(array.getGenericComponentType());
      case Class<?> raw when raw.isArray() && !raw.getComponentType().isPrimitive() ->
          List.of(raw.getComponentType());
      default -> List.of();
    };
  }

  private static Collection<RecordComponent> components(Class<?> type) {
    return type.isRecord() ? List.of(type.getRecordComponents()) : List.of();
  }
}

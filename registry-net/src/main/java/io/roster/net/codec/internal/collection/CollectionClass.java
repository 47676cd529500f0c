package io.roster.net.codec.internal.collection;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.roster.net.codec.internal.collection.CollectionTraits.Wrapper;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.AbstractCollection;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.EnumSet;
import java.util.Hashtable;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the class of a collection or map tells about its instances. */
public record CollectionClass(Role role, CollectionTraits traits) {

  enum Role {
    /** Its kind restores it. */
    PLAIN,
    /** It shows the elements of something else. A collection of its own replaces it. */
    VIEW,
    /** A wrapper from {@code Collections}, which behaves as the collection behind it. */
    WRAPPER,
    /** It has behaviour that no kind has, such as a limit or another equality of keys. */
    FOREIGN
  }

  private static final ClassValue<CollectionClass> CACHE =
      ClassValues.cached(CollectionClass::find);

  /** For the classes of outer loaders, in which a cached value would keep Roster's loader. */
  private static final Map<Class<?>, CollectionClass> OF_OUTER = new ConcurrentHashMap<>();

  private static final Pattern WRAPPER =
      Pattern.compile(
          "java\\.util\\.Collections\\$(Unmodifiable|Synchronized|Checked|(Sequenced)?SetFromMap).*");
  private static final Pattern IMMUTABLE =
      Pattern.compile(
          "java\\.util\\.(ImmutableCollections\\$.*|Collections\\$(Empty|Singleton|Copies).*)"
              + "|kotlin\\.collections\\.Empty.*");
  private static final Pattern READ_ONLY =
      Pattern.compile("(com\\.google\\.protobuf|kotlin\\.collections\\.builders)\\..*");
  private static final Pattern LIBRARY = Pattern.compile("(java|com\\.google\\.common)\\..*");

  private static final Set<Class<?>> SKELETONS =
      Set.of(AbstractCollection.class, AbstractList.class, AbstractSet.class, AbstractMap.class);

  /** A subclass of a skeleton without these methods is read-only and compares keys as usual. */
  private static final Set<String> BEHAVIOUR =
      Set.of("add", "set", "put", "remove", "clear", "contains", "containsKey");

  static CollectionClass of(Class<?> type) {
    CollectionClass known = OF_OUTER.get(type);
    if (known != null) {
      return known;
    }
    if (!isOuter(type)) {
      return CACHE.get(type);
    }
    CollectionClass found = find(type);
    OF_OUTER.put(type, found);
    return found;
  }

  private static boolean isOuter(Class<?> type) {
    ClassLoader loader = CollectionClass.class.getClassLoader();
    while (loader != null && !loader.equals(type.getClassLoader())) {
      loader = loader.getParent();
    }
    return loader != null || type.getClassLoader() == null;
  }

  /** Whether a program can name the class, so that it may cast a value to it. */
  public static boolean canBeNamed(Class<?> type) {
    return !type.isAnonymousClass()
        && (Modifier.isPublic(type.getModifiers()) || !LIBRARY.matcher(type.getName()).matches());
  }

  private static CollectionClass find(Class<?> type) {
    String name = type.getName();
    Optional<CollectionKind> exact = exactKind(type);
    if (exact.isPresent()) {
      return with(Role.PLAIN, exact.get(), Wrapper.NONE);
    }
    if (IMMUTABLE.matcher(name).matches()
        || type == PackedMetadata.class
        || ImmutableCollection.class.isAssignableFrom(type)
        || ImmutableMap.class.isAssignableFrom(type)) {
      return with(Role.PLAIN, immutableKind(type), Wrapper.NONE);
    }
    if (WRAPPER.matcher(name).matches()) {
      return with(Role.WRAPPER, nearestKind(type), wrapperOf(type));
    }
    if (type == Hashtable.class) {
      return with(Role.VIEW, CollectionKind.LINKED_HASH_MAP, Wrapper.SYNCHRONIZED);
    }
    if (name.equals("com.google.gson.internal.LinkedTreeMap")) { // a parsed JSON object
      return with(Role.VIEW, CollectionKind.LINKED_HASH_MAP, Wrapper.NONE);
    }
    if (READ_ONLY.matcher(name).matches()) {
      return with(Role.VIEW, nearestKind(type), Wrapper.UNMODIFIABLE);
    }
    if (LIBRARY.matcher(name).matches()) {
      boolean isView =
          !Queue.class.isAssignableFrom(type)
              && (type.getEnclosingClass() != null || !Modifier.isPublic(type.getModifiers()));
      return with(isView ? Role.VIEW : Role.FOREIGN, nearestKind(type), Wrapper.NONE);
    }
    return ofUserClass(type);
  }

  private static CollectionClass ofUserClass(Class<?> type) {
    Class<?> parent = type.getSuperclass();
    if (SKELETONS.contains(parent)
        && Stream.of(type.getDeclaredMethods()).noneMatch(CollectionClass::addsBehaviour)) {
      return with(Role.VIEW, nearestKind(type), Wrapper.UNMODIFIABLE);
    }
    boolean addsNothing =
        Stream.<Member>concat(
                Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredFields()))
            .allMatch(member -> member.isSynthetic() || Modifier.isStatic(member.getModifiers()));
    return addsNothing && parent != Object.class
        ? of(parent)
        : with(Role.FOREIGN, nearestKind(type), Wrapper.NONE);
  }

  private static boolean addsBehaviour(Method method) {
    boolean isLookupByKey =
        method.getName().equals("get") && Map.class.isAssignableFrom(method.getDeclaringClass());
    return isLookupByKey || BEHAVIOUR.contains(method.getName());
  }

  private static CollectionClass with(Role role, CollectionKind kind, Wrapper wrapper) {
    return new CollectionClass(role, new CollectionTraits(kind, wrapper, null));
  }

  private static Optional<CollectionKind> exactKind(Class<?> type) {
    Class<?> listed = EnumSet.class.isAssignableFrom(type) ? EnumSet.class : type;
    return CollectionKind.ALL.stream().filter(kind -> kind.type == listed).findFirst();
  }

  private static Wrapper wrapperOf(Class<?> type) {
    if (type.getName().contains("$Unmodifiable")) {
      return Wrapper.UNMODIFIABLE;
    }
    return type.getName().contains("$Synchronized") ? Wrapper.SYNCHRONIZED : Wrapper.NONE;
  }

  private static CollectionKind immutableKind(Class<?> type) {
    if (ImmutableSortedMap.class.isAssignableFrom(type)) {
      return CollectionKind.GUAVA_SORTED_MAP;
    } else if (ImmutableSortedSet.class.isAssignableFrom(type)) {
      return CollectionKind.GUAVA_SORTED_SET;
    } else if (ImmutableList.class.isAssignableFrom(type)) {
      return CollectionKind.GUAVA_LIST;
    } else if (Map.class.isAssignableFrom(type)) {
      return CollectionKind.IMMUTABLE_MAP;
    }
    return Set.class.isAssignableFrom(type)
        ? CollectionKind.IMMUTABLE_SET
        : CollectionKind.IMMUTABLE_LIST;
  }

  /** The kind of a superclass, or else the usual mutable kind for its interface. */
  private static CollectionKind nearestKind(Class<?> type) {
    for (Class<?> parent = type; parent != null; parent = parent.getSuperclass()) {
      Optional<CollectionKind> kind = exactKind(parent);
      if (kind.isPresent()) {
        return kind.get();
      }
    }
    if (SortedMap.class.isAssignableFrom(type)) {
      return CollectionKind.TREE_MAP;
    } else if (SortedSet.class.isAssignableFrom(type)) {
      return CollectionKind.TREE_SET;
    } else if (Map.class.isAssignableFrom(type)) {
      return CollectionKind.LINKED_HASH_MAP;
    }
    return Set.class.isAssignableFrom(type)
        ? CollectionKind.LINKED_HASH_SET
        : CollectionKind.ARRAY_LIST;
  }
}

package io.roster.node.internal.deploy;

import com.google.common.base.Defaults;
import com.google.common.base.Throwables;
import com.google.common.primitives.Primitives;
import com.google.common.reflect.Reflection;
import com.google.common.reflect.TypeToken;
import io.roster.worker.RosterModule;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the beans of a Spring application that are modules. It does not run Spring, because the
 * other beans would open ports and databases. A module gets stand-ins for them, which suffices
 * because it uses them only in its workers. Not thread-safe.
 */
final class ModuleBeans {

  private static final String BEAN = "org.springframework.context.annotation.Bean";
  private static final String COMPONENT = "org.springframework.stereotype.Component";
  private static final String PROPERTIES =
      "org.springframework.boot.context.properties.ConfigurationProperties";

  /** Values that the methods of a worker type accept as a limit, a time or a role. */
  private static final Map<Class<?>, Object> VALUES =
      Map.of(
          Boolean.class,
          true,
          Integer.class,
          1,
          Long.class,
          1L,
          Double.class,
          1d,
          String.class,
          "unset",
          Duration.class,
          Duration.ofMinutes(1),
          Optional.class,
          Optional.empty(),
          List.class,
          List.of(),
          Set.class,
          Set.of(),
          Map.class,
          Map.of());

  /** {@code method} is null if the class itself is the module. */
  private record Bean(Class<?> owner, @Nullable Method method) {

    Type type() {
      return method == null ? owner : method.getGenericReturnType();
    }

    String name() {
      return owner.getName() + (method == null ? "" : "." + method.getName());
    }
  }

  private final List<Bean> beans = new ArrayList<>();
  private final Map<Bean, Optional<RosterModule>> created = new HashMap<>();
  private final Set<Class<?>> underConstruction = new HashSet<>();

  private ModuleBeans() {}

  /** Ignores conditions and profiles. {@code skipped} gets each class that cannot be loaded. */
  static List<RosterModule> in(List<String> names, ClassLoader loader, Consumer<String> skipped) {
    var found = new ModuleBeans();
    for (String name : names) {
      try {
        found.search(Class.forName(name, false, loader));
      } catch (ClassNotFoundException | LinkageError e) {
        skipped.accept(name + " (" + e + ")");
      }
    }
    return found.beans.stream().flatMap(bean -> found.moduleOf(bean).stream()).toList();
  }

  private void search(Class<?> type) {
    if (Modifier.isAbstract(type.getModifiers())) {
      return;
    }
    if (RosterModule.class.isAssignableFrom(type) && has(type, COMPONENT, new HashSet<>())) {
      beans.add(new Bean(type, null));
    }
    var names = new HashSet<String>();
    TypeToken.of(type).getTypes().rawTypes().stream()
        .flatMap(
            it -> Stream.of(it.getDeclaredMethods()).sorted(Comparator.comparing(Method::getName)))
        .filter(it -> RosterModule.class.isAssignableFrom(it.getReturnType()))
        .filter(it -> has(it, BEAN, new HashSet<>()) && names.add(it.getName()))
        .forEach(method -> beans.add(new Bean(type, method)));
  }

  /** Also looks at the annotations of annotations. */
  private static boolean has(AnnotatedElement element, String name, Set<Class<?>> seen) {
    return Stream.of(element.getAnnotations())
        .map(Annotation::annotationType)
        .filter(seen::add)
        .anyMatch(type -> type.getName().equals(name) || has(type, name, seen));
  }

  /** Empty while it is being created, or if its method returns null. */
  private Optional<RosterModule> moduleOf(Bean bean) {
    Optional<RosterModule> known = created.putIfAbsent(bean, Optional.empty());
    if (known != null) {
      return known;
    }
    try {
      Method method = bean.method();
      Object module = method == null ? construct(bean.owner()) : invoke(bean.owner(), method);
      Optional<RosterModule> result = Optional.ofNullable((RosterModule) module);
      created.put(bean, result);
      return result;
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      throw new IllegalArgumentException(
          "cannot create the bean " + bean.name() + ": " + Throwables.getRootCause(e), e);
    }
  }

  private @Nullable Object invoke(Class<?> owner, Method method)
      throws ReflectiveOperationException {
    method.setAccessible(true);
    Object target = Modifier.isStatic(method.getModifiers()) ? null : construct(owner);
    return method.invoke(target, argumentsOf(method));
  }

  private Object construct(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> constructor =
        Stream.of(type.getDeclaredConstructors())
            .filter(it -> !it.isSynthetic())
            .min(
                Comparator.comparing((Constructor<?> it) -> it.getAnnotations().length == 0)
                    .thenComparingInt(Constructor::getParameterCount))
            .orElseThrow();
    constructor.setAccessible(true);
    Object object = constructor.newInstance(argumentsOf(constructor));
    boolean isProperties = has(type, PROPERTIES, new HashSet<>());
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if ((isProperties || field.getAnnotations().length > 0)
            && (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0
            && field.trySetAccessible()
            && (field.getType().isPrimitive() || field.get(object) == null)) {
          field.set(object, standIn(field.getGenericType(), field.getName()));
        }
      }
    }
    return object;
  }

  private @Nullable Object[] argumentsOf(Executable executable) {
    Parameter[] parameters = executable.getParameters();
    var arguments = new @Nullable Object[parameters.length];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = standIn(parameters[i].getParameterizedType(), parameters[i].getName());
    }
    return arguments;
  }

  private @Nullable Object standIn(Type declared, String name) {
    Class<?> type = TypeToken.of(declared).getRawType();
    if (RosterModule.class.isAssignableFrom(type)) {
      return beans.stream()
          .filter(bean -> TypeToken.of(declared).isSupertypeOf(bean.type()))
          .max(Comparator.comparing(bean -> bean.name().endsWith("." + name)))
          .flatMap(this::moduleOf)
          .orElse(null);
    }
    if (VALUES.containsKey(Primitives.wrap(type))) {
      return VALUES.get(Primitives.wrap(type));
    }
    if (type.isPrimitive()) {
      return Defaults.defaultValue(type);
    }
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants()).findFirst().orElse(null);
    }
    if (type.isInterface() && !type.isSealed()) {
      return Reflection.newProxy(
          type,
          (_, method, _) -> {
            throw new IllegalStateException(
                "it calls %s.%s".formatted(type.getSimpleName(), method.getName()));
          });
    }
    return type.isRecord() || has(type, PROPERTIES, new HashSet<>()) ? properties(type) : null;
  }

  /** Null if the class refuses the stand-ins, because the module may not use it. */
  private @Nullable Object properties(Class<?> type) {
    if (!underConstruction.add(type)) {
      return null;
    }
    try {
      return construct(type);
    } catch (ReflectiveOperationException _) {
      return null;
    } finally {
      underConstruction.remove(type);
    }
  }
}

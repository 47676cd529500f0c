package io.roster.node.internal;

import com.google.common.base.Throwables;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.node.config.BadOption;
import io.roster.node.config.internal.ModulePath;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Consumer;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** Finds modules on the class path and in jars. */
public final class ModuleLoader {

  private ModuleLoader() {}

  public static List<RosterModule> fromClassPath() {
    return load(RosterModule.class.getClassLoader());
  }

  /**
   * Each value is a {@link ModulePath}. The class loaders are never closed, because module code may
   * run until the JVM exits.
   */
  public static List<RosterModule> fromJars(List<Path> values) {
    var modules = new ArrayList<RosterModule>();
    for (var value : values) {
      var path = ModulePath.of(value);
      URL[] urls = path.classPath().stream().map(ModuleLoader::url).toArray(URL[]::new);
      var loader = new URLClassLoader("module " + value, urls, RosterModule.class.getClassLoader());
      var skipped = new ArrayList<LinkageError>();
      var found = fromPath(path, loader, skipped::add);
      if (found.isEmpty()) {
        throw new BadOption(
            "roster.modules",
            "a jar with a public class that implements RosterModule and has a public constructor without parameters",
            "%s%s. %s"
                .formatted(
                    value,
                    skipped.isEmpty() ? "" : " (" + skipped.getFirst() + ")",
                    ModulePath.REMEDY));
      }
      modules.addAll(found);
    }
    return modules;
  }

  /** Jars in folders are not scanned, because that would load every class of every library. */
  public static List<RosterModule> fromPath(
      ModulePath path, ClassLoader loader, Consumer<LinkageError> skipped) {
    try (var _ = new ContextLoader(loader).enter()) {
      var listed =
          load(loader).stream().filter(m -> loader.equals(m.getClass().getClassLoader())).toList();
      if (path.entries().size() == 1 && !listed.isEmpty()) {
        return listed;
      }
      var listedNames = listed.stream().map(module -> module.getClass().getName()).toList();
      var scanned =
          path.namedJars().stream()
              .map(ModuleLoader::classNames)
              .filter(names -> Collections.disjoint(names, listedNames))
              .flatMap(List::stream)
              .distinct()
              .flatMap(name -> moduleConstructor(name, loader, skipped).stream())
              .map(ModuleLoader::instantiate);
      return Stream.concat(listed.stream(), scanned).toList();
    }
  }

  /** The loaders of the jars that {@link #fromJars} found these modules in. */
  public static List<URLClassLoader> loadersOf(List<RosterModule> modules) {
    return modules.stream()
        .map(module -> module.getClass().getClassLoader())
        .filter(URLClassLoader.class::isInstance)
        .map(URLClassLoader.class::cast)
        .distinct()
        .toList();
  }

  private static List<String> classNames(Path jar) {
    try (var file = new JarFile(jar.toFile())) {
      return file.stream()
          .map(JarEntry::getName)
          .filter(name -> name.endsWith(".class"))
          .sorted()
          .map(name -> name.substring(0, name.length() - ".class".length()).replace('/', '.'))
          .toList();
    } catch (IOException e) {
      throw new BadOption("roster.modules", "a readable jar", jar + " (" + e.getMessage() + ")");
    }
  }

  private static Optional<Constructor<? extends RosterModule>> moduleConstructor(
      String name, ClassLoader loader, Consumer<LinkageError> skipped) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      int modifiers = type.getModifiers();
      return RosterModule.class.isAssignableFrom(type)
              && Modifier.isPublic(modifiers)
              && !Modifier.isAbstract(modifiers)
          ? Optional.of(type.asSubclass(RosterModule.class).getConstructor())
          : Optional.empty();
    } catch (NoClassDefFoundError e) {
      skipped.accept(e); // a jar may have classes for libraries that the node lacks
      return Optional.empty();
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static RosterModule instantiate(Constructor<? extends RosterModule> constructor) {
    try {
      return constructor.newInstance();
    } catch (ReflectiveOperationException | LinkageError e) {
      throw new IllegalArgumentException(
          "cannot create module %s: %s%s"
              .formatted(
                  constructor.getName(), Throwables.getRootCause(e), ModulePath.adviceFor(e)),
          e);
    }
  }

  private static List<RosterModule> load(ClassLoader loader) {
    try {
      return ServiceLoader.load(RosterModule.class, loader).stream()
          .map(ServiceLoader.Provider::get)
          .toList();
    } catch (ServiceConfigurationError | NoClassDefFoundError e) {
      throw new IllegalArgumentException(
          "cannot load a module: " + e.getMessage() + ModulePath.adviceFor(e), e);
    }
  }

  public static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException("invariant: every file has a URL", e);
    }
  }
}

package io.roster.node;

import com.google.common.base.Throwables;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.node.config.BadOption;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Finds modules on the class path and in jars. */
final class ModuleLoader {

  private ModuleLoader() {}

  static List<RosterModule> fromClassPath() {
    return load(RosterModule.class.getClassLoader());
  }

  /** The class loaders are never closed, because module code may run until the JVM exits. */
  static List<RosterModule> fromJars(List<Path> jars) {
    var modules = new ArrayList<RosterModule>();
    for (var jar : jars) {
      var loader =
          new URLClassLoader(
              "module " + jar, new URL[] {url(jar)}, RosterModule.class.getClassLoader());
      var found = fromJar(jar, loader);
      if (found.isEmpty()) {
        throw new BadOption(
            "roster.modules",
            "a jar with a public class that implements RosterModule and has a public constructor without parameters",
            jar);
      }
      modules.addAll(found);
    }
    return modules;
  }

  private static List<RosterModule> fromJar(Path jar, ClassLoader loader) {
    try (var _ = new ContextLoader(loader).enter()) {
      var listed =
          load(loader).stream().filter(m -> loader.equals(m.getClass().getClassLoader())).toList();
      return listed.isEmpty() ? scan(jar, loader) : listed;
    }
  }

  /** The loaders of the jars that {@link #fromJars} found these modules in. */
  static List<URLClassLoader> loadersOf(List<RosterModule> modules) {
    return modules.stream()
        .map(module -> module.getClass().getClassLoader())
        .filter(URLClassLoader.class::isInstance)
        .map(URLClassLoader.class::cast)
        .distinct()
        .toList();
  }

  /** Instantiates the module classes of a jar that lists none in {@code META-INF/services}. */
  private static List<RosterModule> scan(Path jar, ClassLoader loader) {
    try (var file = new JarFile(jar.toFile())) {
      return file.stream()
          .map(JarEntry::getName)
          .filter(name -> name.endsWith(".class"))
          .sorted()
          .map(name -> name.substring(0, name.length() - ".class".length()).replace('/', '.'))
          .flatMap(name -> moduleConstructor(name, loader).stream())
          .map(ModuleLoader::instantiate)
          .toList();
    } catch (IOException e) {
      throw new BadOption("roster.modules", "a readable jar", jar + " (" + e.getMessage() + ")");
    }
  }

  private static Optional<Constructor<? extends RosterModule>> moduleConstructor(
      String name, ClassLoader loader) {
    try {
      Class<?> type = Class.forName(name, false, loader);
      int modifiers = type.getModifiers();
      return RosterModule.class.isAssignableFrom(type)
              && Modifier.isPublic(modifiers)
              && !Modifier.isAbstract(modifiers)
          ? Optional.of(type.asSubclass(RosterModule.class).getConstructor())
          : Optional.empty();
    } catch (ReflectiveOperationException | NoClassDefFoundError e) {
      return Optional.empty(); // a jar may have classes for libraries that the node lacks
    }
  }

  private static RosterModule instantiate(Constructor<? extends RosterModule> constructor) {
    try {
      return constructor.newInstance();
    } catch (ReflectiveOperationException | ExceptionInInitializerError e) {
      throw new IllegalArgumentException(
          "cannot create module %s: %s"
              .formatted(constructor.getName(), Throwables.getRootCause(e)),
          e);
    }
  }

  private static List<RosterModule> load(ClassLoader loader) {
    try {
      return ServiceLoader.load(RosterModule.class, loader).stream()
          .map(ServiceLoader.Provider::get)
          .toList();
    } catch (ServiceConfigurationError e) {
      throw new IllegalArgumentException("cannot load a module: " + e.getMessage(), e);
    }
  }

  private static URL url(Path jar) {
    try {
      return jar.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException("invariant: every file has a URL", e);
    }
  }
}

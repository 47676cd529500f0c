package io.roster.node;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The context class loader of a node with module jars. It searches the application and then the
 * jars in order. It defines no class, so each jar keeps its own versions of libraries.
 */
final class ModulesClassLoader extends ClassLoader {
  private final List<URLClassLoader> jars;

  private ModulesClassLoader(@Nullable ClassLoader application, List<URLClassLoader> jars) {
    super("modules", application);
    this.jars = List.copyOf(jars);
  }

  /** Returns one of the arguments if that already finds everything. */
  static @Nullable ClassLoader of(@Nullable ClassLoader application, List<URLClassLoader> jars) {
    if (jars.isEmpty()) {
      return application;
    }
    return jars.size() == 1 && Objects.equals(jars.getFirst().getParent(), application)
        ? jars.getFirst()
        : new ModulesClassLoader(application, jars);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    for (URLClassLoader jar : jars) {
      try {
        return jar.loadClass(name);
      } catch (ClassNotFoundException _) {
        // The next jar may have it.
      }
    }
    throw new ClassNotFoundException(name);
  }

  @Override
  protected @Nullable URL findResource(String name) {
    return jars.stream()
        .map(jar -> jar.findResource(name))
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    var found = new ArrayList<URL>();
    for (URLClassLoader jar : jars) {
      found.addAll(Collections.list(jar.findResources(name)));
    }
    return Collections.enumeration(found);
  }
}

package io.roster.node.internal.deploy;

import io.roster.worker.RosterModule;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.regex.Pattern;

/**
 * Loads a build on this Roster, even if it contains another. Its own classes come before those of
 * the class path, where a test has the new build under the same names.
 */
final class BuildClassLoader extends URLClassLoader {

  /** The JDK, Roster, and the libraries whose classes Roster recognizes or configures. */
  private static final Pattern SHARED =
      Pattern.compile(
          "(java|org\\.slf4j|com\\.google\\.protobuf|io\\.roster\\.(core|net|node|proto|sql|worker))\\..*");

  BuildClassLoader(String name, URL[] urls) {
    super(name, urls, RosterModule.class.getClassLoader());
  }

  static boolean isShared(String className) {
    return SHARED.matcher(className).matches();
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      if (loaded != null) {
        return loaded;
      }
      return isShared(name) || !has(name) ? super.loadClass(name, resolve) : findClass(name);
    }
  }

  /** Whether the build's own jars have the class. */
  boolean has(String className) {
    return findResource(className.replace('.', '/') + ".class") != null;
  }
}

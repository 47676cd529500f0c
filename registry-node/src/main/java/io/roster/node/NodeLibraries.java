package io.roster.node;

import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.Library;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The libraries whose versions a node checks before it starts. */
final class NodeLibraries {

  private static final Library HAZELCAST =
      new Library(
          "com.hazelcast:hazelcast",
          "com.hazelcast.core.Hazelcast",
          "5.7.0",
          "5.7.0",
          "hazelcast.version");

  static final List<Library> ALL =
      Stream.concat(Library.NETWORK.stream(), Stream.of(HAZELCAST)).toList();

  /** Older versions work, but allow request smuggling (CVE-2026-19203). */
  static final Library JETTY = jetty("12.1.12");

  private static final Library JETTY_12_0 = jetty("12.0.38");

  private NodeLibraries() {}

  private static Library jetty(String minimum) {
    return new Library(
        "org.eclipse.jetty:jetty-http",
        "org.eclipse.jetty.http.HttpParser",
        minimum,
        "12.1.15",
        "jetty.version");
  }

  /**
   * Warns of a library with a known vulnerability.
   *
   * @throws IllegalStateException if a library is too old to work
   */
  static void check() {
    Library.require(ALL);
    vulnerability(NodeLibraries.class.getClassLoader())
        .ifPresent(
            problem ->
                Loggers.of(NodeLibraries.class)
                    .warn("the admin and HTTP ports allow request smuggling: {}", problem));
  }

  /** Reads only the jar's description. */
  static boolean hasTestedHazelcast() {
    return HAZELCAST
        .version(NodeLibraries.class.getClassLoader())
        .equals(Optional.of(HAZELCAST.current()));
  }

  static Optional<String> vulnerability(ClassLoader loader) {
    boolean isOlderLine = JETTY.version(loader).filter(it -> it.startsWith("12.0.")).isPresent();
    return (isOlderLine ? JETTY_12_0 : JETTY).problem(loader);
  }
}

package io.roster.node;

import io.roster.net.internal.Library;
import java.util.List;
import java.util.stream.Stream;

/** The libraries whose versions a node checks before it starts. */
final class NodeLibraries {

  static final List<Library> ALL =
      Stream.concat(
              Library.NETWORK.stream(),
              Stream.of(
                  new Library(
                      "com.hazelcast:hazelcast",
                      "com.hazelcast.core.Hazelcast",
                      "5.7.0",
                      "5.7.0",
                      "hazelcast.version")))
          .toList();

  private NodeLibraries() {}
}

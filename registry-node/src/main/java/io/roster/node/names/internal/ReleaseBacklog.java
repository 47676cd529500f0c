package io.roster.node.names.internal;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.internal.NamesMessage.Registered;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * Releases that wait for the store, as lines of text. As objects, those of a leak would take half
 * as much heap again as its names.
 */
final class ReleaseBacklog {
  private static final int CHUNK_CHARS = 8_192;

  private final SequencedMap<NodeId, ArrayDeque<StringBuilder>> byNode = new LinkedHashMap<>();

  boolean isEmpty() {
    return byNode.isEmpty();
  }

  void add(ProcessName name, RegistrationId id) {
    var chunks = byNode.computeIfAbsent(id.node(), _ -> new ArrayDeque<>());
    String line = id.number() + " " + name + "\n"; // a name has no control characters
    if (chunks.isEmpty() || chunks.getLast().length() + line.length() > CHUNK_CHARS) {
      chunks.add(new StringBuilder(CHUNK_CHARS));
    }
    chunks.getLast().append(line);
  }

  /** Removes a few hundred. It must not be empty. */
  Stream<Registered> take() {
    var first = byNode.firstEntry();
    String chunk = first.getValue().removeFirst().toString();
    if (first.getValue().isEmpty()) {
      byNode.pollFirstEntry();
    }
    return chunk
        .lines()
        .map(line -> line.split(" ", 2))
        .map(
            words ->
                new Registered(
                    new ProcessName(words[1]),
                    new RegistrationId(first.getKey(), Long.parseLong(words[0]))));
  }
}

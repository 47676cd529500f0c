package io.roster.net.client;

import io.roster.core.identity.Pid;
import java.util.Map;

/** A global name, with its owner and the metadata that the owner gave it. */
public record NameEntry(String name, Pid owner, Map<String, String> metadata) {
  public NameEntry {
    metadata = Map.copyOf(metadata);
  }
}

package io.roster.testkit.cluster;

import java.util.List;
import java.util.stream.Stream;

/**
 * Where a command runs.
 *
 * @param prefix a wrapper such as {@code nsenter}. It must exec the command, so that signals reach
 *     it
 */
public record Place(List<String> prefix) {

  public static final Place HERE = new Place(List.of());

  public Place {
    prefix = List.copyOf(prefix);
  }

  public List<String> command(List<String> command) {
    return Stream.concat(prefix.stream(), command.stream()).toList();
  }
}

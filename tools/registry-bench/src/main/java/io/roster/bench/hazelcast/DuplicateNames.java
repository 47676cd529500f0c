package io.roster.bench.hazelcast;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.OutOfMemoryErrorDispatcher;
import com.hazelcast.map.IMap;
import java.util.HashSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Duplicates the name store's entries in a second map of the node's own member. The growth of the
 * heap then tells what Hazelcast's copies take, and the name store stays as it is.
 */
public final class DuplicateNames {

  private static final String NAMES = "roster.names.default";
  private static final String DUPLICATE = "bench.duplicate";
  private static final int BATCH = 1_000;

  private DuplicateNames() {}

  /** Duplicates this member's names with the prefix. Returns the new entries, with backups. */
  public static int create(String prefix) throws ReflectiveOperationException {
    var member = member();
    IMap<String, Object> names = member.getMap(NAMES);
    IMap<String, Object> duplicate = member.getMap(DUPLICATE);
    List<String> keys = names.localKeySet().stream().filter(key -> key.startsWith(prefix)).toList();
    for (int from = 0; from < keys.size(); from += BATCH) {
      var batch = new HashSet<>(keys.subList(from, Math.min(keys.size(), from + BATCH)));
      duplicate.putAll(names.getAll(batch));
    }
    return keys.size() * (1 + member.getConfig().findMapConfig(DUPLICATE).getTotalBackupCount());
  }

  /** Leaves an empty map with all its partitions, whose fixed cost belongs to no name. */
  public static void reset() throws ReflectiveOperationException {
    IMap<Integer, Integer> duplicate = member().getMap(DUPLICATE);
    duplicate.putAll(IntStream.range(0, BATCH).boxed().collect(Collectors.toMap(i -> i, i -> i)));
    duplicate.clear();
  }

  /** A node hides its member from the application. Only this list of Hazelcast's has it. */
  private static HazelcastInstance member() throws ReflectiveOperationException {
    var current = OutOfMemoryErrorDispatcher.class.getDeclaredMethod("current");
    current.setAccessible(true);
    var members = (HazelcastInstance[]) current.invoke(null);
    return members[members.length - 1];
  }
}

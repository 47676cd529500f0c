package io.roster.node.leases.internal.message;

import com.google.common.collect.Iterators;
import io.roster.core.identity.ProcessName;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names of a lease's record, in order. Every node has them, so each is one object, not three.
 */
public final class RecordedNames extends AbstractMap<ProcessName, LeasedName> {
  private final Map<String, Flat> byName = new TreeMap<>();

  private record Flat(
      long token, long since, Map<String, String> metadata, LeaseTerm term, long number) {
    LeasedName named(ProcessName name) {
      return new LeasedName(name, token, since, metadata, new LeaseVersion(term, number));
    }
  }

  private static @Nullable LeasedName named(ProcessName name, @Nullable Flat flat) {
    return flat == null ? null : flat.named(name);
  }

  @Override
  public boolean containsKey(Object key) {
    return key instanceof ProcessName name && byName.containsKey(name.value());
  }

  @Override
  public @Nullable LeasedName get(Object key) {
    return key instanceof ProcessName name ? named(name, byName.get(name.value())) : null;
  }

  @Override
  public @Nullable LeasedName put(ProcessName name, LeasedName held) {
    LeaseVersion version = held.version();
    var flat =
        new Flat(held.token(), held.since(), held.metadata(), version.term(), version.number());
    return named(name, byName.put(name.value(), flat));
  }

  @Override
  public @Nullable LeasedName remove(Object key) {
    return key instanceof ProcessName name ? named(name, byName.remove(name.value())) : null;
  }

  @Override
  public Set<Map.Entry<ProcessName, LeasedName>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public int size() {
        return byName.size();
      }

      @Override
      public Iterator<Map.Entry<ProcessName, LeasedName>> iterator() {
        return Iterators.transform(
            byName.entrySet().iterator(),
            it -> {
              var name = new ProcessName(it.getKey());
              return Map.entry(name, it.getValue().named(name));
            });
      }
    };
  }
}

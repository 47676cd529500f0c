package io.roster.node.leases.internal.message;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.roster.net.internal.SplitMix;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Some names of one lease, in a few bytes each. A change grants one name, so its version stands for
 * the name, its token and its metadata.
 */
public record NameVersions(List<OfTerm> terms) {
  public record OfTerm(LeaseTerm term, List<Long> numbers) {}

  public static NameVersions of(Collection<LeaseVersion> versions) {
    var byTerm =
        versions.stream()
            .collect(
                groupingBy(
                    LeaseVersion::term, TreeMap::new, mapping(LeaseVersion::number, toList())));
    return new NameVersions(
        byTerm.entrySet().stream().map(it -> new OfTerm(it.getKey(), it.getValue())).toList());
  }

  /** The same on every node and in any order; zero for no names. */
  public static long hash(Collection<LeasedName> names) {
    long sum = 0;
    for (LeasedName name : names) {
      LeaseTerm term = name.version().term();
      long hash = SplitMix.next(term.node().name().value().hashCode());
      hash = SplitMix.next(hash ^ term.node().incarnation());
      hash = SplitMix.next(hash ^ term.process().serial());
      sum += SplitMix.next(hash ^ name.version().number());
    }
    return sum;
  }

  /** Returns a new, mutable set. */
  public Set<LeaseVersion> toSet() {
    var versions = new LinkedHashSet<LeaseVersion>();
    terms.forEach(
        it -> it.numbers.forEach(number -> versions.add(new LeaseVersion(it.term, number))));
    return versions;
  }

  public int bytes() {
    return terms.stream().mapToInt(it -> 64 + 8 * it.numbers.size()).sum();
  }
}

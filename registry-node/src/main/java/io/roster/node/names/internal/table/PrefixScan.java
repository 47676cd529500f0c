package io.roster.node.names.internal.table;

import com.google.common.collect.AbstractIterator;
import io.roster.node.common.internal.KeyRange;
import io.roster.node.names.claim.Claim;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The claims with one prefix, in order. It reads a sorted index, and looks each name up. */
final class PrefixScan extends AbstractIterator<Claim> {
  private final String prefix;
  private final Iterator<String> names;
  private final Function<String, Optional<Claim>> lookup;

  /** {@code index} gives the names from one on. The scan begins behind {@code after}. */
  PrefixScan(
      String prefix,
      String after,
      Function<String, Iterator<String>> index,
      Function<String, Optional<Claim>> lookup) {
    this.prefix = prefix;
    this.lookup = lookup;
    names = index.apply(new KeyRange(prefix, after).first());
  }

  @Override
  protected @Nullable Claim computeNext() {
    while (names.hasNext()) {
      String name = names.next();
      if (!name.startsWith(prefix)) {
        break;
      }
      Optional<Claim> claim = lookup.apply(name);
      if (claim.isPresent()) {
        return claim.get();
      }
    }
    return endOfData();
  }
}

package io.roster.node.names.claim;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Picks the winner among claims to one name after a split heals. Set the same resolver on all nodes
 * with {@code NodeOptions.withNames}.
 *
 * <p>Every node calls its own resolver, several times. The result must depend only on the claims,
 * and the call must not block. If a resolver throws, is not deterministic or returns an invalid
 * result, {@link #KEEP_OLDER} decides and the failure is logged once. It also decides when the
 * resolvers of two owners have disagreed for ten seconds.
 *
 * @see <a href="https://www.erlang.org/doc/apps/kernel/global.html#register_name/3">resolve
 *     functions of global</a>
 */
@FunctionalInterface
public interface Resolver {

  /** The longest tenure wins. This is the default. */
  Resolver KEEP_OLDER = new NamedResolver("keep older", first(Claim.OLDER_FIRST));

  /** The latest tenure wins. */
  Resolver KEEP_NEWER =
      new NamedResolver(
          "keep newer",
          first(
              Comparator.comparingLong(Claim::since).reversed().thenComparing(Claim.OLDER_FIRST)));

  /** All owners lose the name. */
  Resolver KEEP_NONE =
      new NamedResolver(
          "keep none",
          claims -> claims.size() == 1 ? Optional.of(claims.getFirst()) : Optional.empty());

  /**
   * Returns one of the claims, or empty if all of them lose.
   *
   * @param claims an unmodifiable, non-empty list with the longest tenure first
   */
  Optional<Claim> winner(List<Claim> claims);

  /** The first claim in {@code order} wins. The order must be total. */
  static Resolver first(Comparator<Claim> order) {
    return new NamedResolver("custom order", claims -> claims.stream().min(order));
  }

  /**
   * The highest number under the metadata {@code key} wins, then the longest tenure. A missing or
   * invalid number counts as zero.
   */
  static Resolver priority(String key) {
    return new NamedResolver(
        "highest " + key,
        first(
            Comparator.<Claim>comparingLong(claim -> number(claim.metadata().get(key)))
                .reversed()
                .thenComparing(Claim.OLDER_FIRST)));
  }

  private static long number(@Nullable String text) {
    if (text == null || !text.matches("-?[0-9]{1,18}")) {
      return 0;
    }
    return Long.parseLong(text);
  }
}

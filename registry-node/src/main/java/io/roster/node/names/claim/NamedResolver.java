package io.roster.node.names.claim;

import java.util.List;
import java.util.Optional;

/** A resolver with the name that lists of conflicts show. */
record NamedResolver(String name, Resolver rule) implements Resolver {

  @Override
  public Optional<Claim> winner(List<Claim> claims) {
    return rule.winner(claims);
  }

  @Override
  public String toString() {
    return name;
  }
}

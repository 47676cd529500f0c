package io.roster.node.internal.registry.lease;

/** One change of a lease: the term that made it, and a number that grows across terms. */
public record LeaseVersion(LeaseTerm term, long number) {}

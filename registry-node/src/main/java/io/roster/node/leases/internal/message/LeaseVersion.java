package io.roster.node.leases.internal.message;

/** One change of a lease: the term that made it, and a number that grows across terms. */
public record LeaseVersion(LeaseTerm term, long number) {}

package io.roster.testkit.drill.partition;

/** One attempt to register a name, made by a process of its own on {@code node}. */
public record ObservedClaim(int id, String name, int node) {}

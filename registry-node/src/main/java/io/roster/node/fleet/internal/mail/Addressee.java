package io.roster.node.fleet.internal.mail;

/**
 * The receiver of a reliable send.
 *
 * @param declaredType the alias of a declared worker's type; empty for a worker with an id
 */
public record Addressee(String worker, String declaredType) {}

package io.roster.net.transport.internal.netty;

/**
 * Why there is no link to a peer.
 *
 * @param isRefusal whether every retry fails until the configuration changes
 */
public record LinkProblem(boolean isRefusal, String reason) {}

package io.roster.node.leases.internal.message;

import java.util.List;

/**
 * One frame of a {@code LeaseChannel}. Positions count the estimated bytes of a session's messages.
 *
 * @param incarnation that of the receiver
 * @param ack the position that the sender has received in {@code ackSession}; negative after a gap
 */
public record LeaseBatch(
    long incarnation,
    long session,
    long from,
    long to,
    long ackSession,
    long ack,
    boolean wantsAck,
    List<LeaseMessage> messages) {}

package io.roster.node.log.internal.message;

/**
 * What a voter's file holds. The last {@link VoterRecord} counts. Each {@link LogSnapshot} has the
 * next piece of one image. A {@link RaftEntry} replaces the entries from its index on.
 */
public sealed interface LogRecord permits VoterRecord, LogSnapshot, RaftEntry {}

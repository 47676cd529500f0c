package io.roster.node.common.internal;

/** Marks a name listener of Roster itself, which runs on the names thread and must not block. */
public interface Inline {}

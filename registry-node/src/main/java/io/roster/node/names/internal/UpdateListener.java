package io.roster.node.names.internal;

/**
 * Marks an inline name listener that also gets a {@code Registered} event when only the metadata of
 * a name changes. The listeners of applications get none, because they may count registrations.
 */
public interface UpdateListener {}

package io.roster.node.names.internal.table;

import io.roster.core.identity.ProcessName;

/**
 * Marks an inline name listener that also gets a {@code Registered} event when only the metadata of
 * a name changes. The listeners of applications get none, because they may count registrations.
 */
public interface UpdateListener {
  /** A listener that tells updates from registrations. It gets this call instead of the event. */
  interface Separate extends UpdateListener {
    void onUpdate(ProcessName name);
  }
}

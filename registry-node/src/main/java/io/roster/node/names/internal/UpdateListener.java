package io.roster.node.names.internal;

import io.roster.node.names.NameEvent;

/**
 * Marks an inline name listener that also gets a {@code Registered} event when only the metadata of
 * a name changes. The listeners of applications get none, because they may count registrations.
 */
public interface UpdateListener extends NameEvent.Listener {
  /** Override it to tell updates from registrations. */
  default void onUpdate(NameEvent event) {
    on(event);
  }
}

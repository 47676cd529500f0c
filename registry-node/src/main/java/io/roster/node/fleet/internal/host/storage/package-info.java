/** Calls the store in batches, and watches it. Start at {@code StoreHost}. */
@NullMarked
package io.roster.node.fleet.internal.host.storage;

import org.jspecify.annotations.NullMarked;

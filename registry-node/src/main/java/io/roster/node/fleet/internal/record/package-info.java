/**
 * The port through which the upgrade reads old records. A published method returns it, so its name
 * cannot change.
 */
@NullMarked
package io.roster.node.fleet.internal.record;

import org.jspecify.annotations.NullMarked;

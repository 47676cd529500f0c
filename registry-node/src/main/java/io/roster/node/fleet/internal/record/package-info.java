/** A worker's replicated record, the operations on it, and the interface of its store. */
@NullMarked
package io.roster.node.fleet.internal.record;

import org.jspecify.annotations.NullMarked;

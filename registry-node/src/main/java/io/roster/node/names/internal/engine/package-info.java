/** The seams of a node's names: to what decides them, and to the leases. */
@NullMarked
package io.roster.node.names.internal.engine;

import org.jspecify.annotations.NullMarked;

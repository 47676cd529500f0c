/** Finds the owners of names that a node's own table does not have yet. */
@NullMarked
package io.roster.node.names.internal.search;

import org.jspecify.annotations.NullMarked;

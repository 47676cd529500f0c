/** A node's copy of all claims, and the indexes that serve lookups and lists. */
@NullMarked
package io.roster.node.names.internal.table;

import org.jspecify.annotations.NullMarked;

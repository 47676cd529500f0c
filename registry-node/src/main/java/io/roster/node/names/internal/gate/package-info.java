/** Wraps the name table under a quorum, so that one node at a time registers a name. */
@NullMarked
package io.roster.node.names.internal.gate;

import org.jspecify.annotations.NullMarked;

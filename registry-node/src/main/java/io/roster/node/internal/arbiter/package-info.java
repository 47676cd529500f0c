/** Runs a node's Hazelcast member only if its cluster needs one. */
@NullMarked
package io.roster.node.internal.arbiter;

import org.jspecify.annotations.NullMarked;

/** The port for what answers in place of the shards until they may run. */
@NullMarked
package io.roster.node.fleet.internal.standin;

import org.jspecify.annotations.NullMarked;

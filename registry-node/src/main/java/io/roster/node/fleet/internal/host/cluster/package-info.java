/** Passes members, links, frames, declarations and drains to the shards. */
@NullMarked
package io.roster.node.fleet.internal.host.cluster;

import org.jspecify.annotations.NullMarked;

/** What fleets tell each other beside the traffic of shards: failures, and cycles of calls. */
@NullMarked
package io.roster.node.fleet.internal.protocol;

import org.jspecify.annotations.NullMarked;

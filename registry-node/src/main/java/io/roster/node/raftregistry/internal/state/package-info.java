/** The registry as a deterministic function of the voters' log. */
@NullMarked
package io.roster.node.raftregistry.internal.state;

import org.jspecify.annotations.NullMarked;

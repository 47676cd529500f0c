/** Moves a running node from the default mode to the voters' log. */
@NullMarked
package io.roster.node.raftregistry.internal.handover;

import org.jspecify.annotations.NullMarked;

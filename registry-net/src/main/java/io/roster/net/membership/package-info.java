/** Cluster membership: members, their events and the gossip options. */
@NullMarked
package io.roster.net.membership;

import org.jspecify.annotations.NullMarked;

/** Lets the parent of a local node cut its member off from the others. */
@NullMarked
package io.roster.node.hazelcast.internal.detour;

import org.jspecify.annotations.NullMarked;

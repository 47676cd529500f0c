/** Checks the version of Hazelcast on the class path, and compares it with those of other nodes. */
@NullMarked
package io.roster.node.hazelcast.internal;

import org.jspecify.annotations.NullMarked;

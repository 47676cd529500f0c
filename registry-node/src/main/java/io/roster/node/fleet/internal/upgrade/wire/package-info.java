/** The encoding of what old nodes send and store. */
@NullMarked
package io.roster.node.fleet.internal.upgrade.wire;

import org.jspecify.annotations.NullMarked;

/** The encoding of the frames that replicate leases. */
@NullMarked
package io.roster.node.leases.wire;

import org.jspecify.annotations.NullMarked;

/** The encoding of the frames that replicate leases. */
@NullMarked
package io.roster.node.internal.registry.wire;

import org.jspecify.annotations.NullMarked;

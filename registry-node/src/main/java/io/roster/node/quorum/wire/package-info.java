/** Encodes and decodes the messages of the quorum. */
@NullMarked
package io.roster.node.quorum.wire;

import org.jspecify.annotations.NullMarked;

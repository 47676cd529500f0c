/** Encodes and decodes the messages and the stored records of the log. */
@NullMarked
package io.roster.node.log.wire;

import org.jspecify.annotations.NullMarked;

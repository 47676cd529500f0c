/** The wire format of name messages and store records. */
@NullMarked
package io.roster.node.names.wire;

import org.jspecify.annotations.NullMarked;

/** Converts the workers' states, messages and arguments to bytes and back. */
@NullMarked
package io.roster.node.fleet.internal.codec;

import org.jspecify.annotations.NullMarked;

/** Describes the types of stored values, and checks that today's types can read them. */
@NullMarked
package io.roster.net.codec.internal.layout;

import org.jspecify.annotations.NullMarked;

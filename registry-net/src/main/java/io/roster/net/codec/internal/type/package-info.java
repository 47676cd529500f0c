/** Derives a codec from each kind of Java type, and finds it by its alias. */
@NullMarked
package io.roster.net.codec.internal.type;

import org.jspecify.annotations.NullMarked;

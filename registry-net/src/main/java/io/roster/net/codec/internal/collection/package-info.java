/** Finds out how a collection behaves, so that its decoded copy behaves the same. */
@NullMarked
package io.roster.net.codec.internal.collection;

import org.jspecify.annotations.NullMarked;

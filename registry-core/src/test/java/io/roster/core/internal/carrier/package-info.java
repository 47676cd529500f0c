/** Tests of {@code core.internal.carrier}. */
@org.jspecify.annotations.NullMarked
package io.roster.core.internal.carrier;

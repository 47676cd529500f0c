/** Tests of {@code core.internal.scheduler}. */
@org.jspecify.annotations.NullMarked
package io.roster.core.internal.scheduler;

/** Tests of {@code core.internal.process}. */
@org.jspecify.annotations.NullMarked
package io.roster.core.internal.process;

/** Shared test fixtures. */
@org.jspecify.annotations.NullMarked
package io.roster.core.support;

/**
 * Compares this checkout with the last release. {@code bash .ci/compatibility} builds that and runs
 * the integration tests.
 */
@NullMarked
package io.roster.testkit.compatibility;

import org.jspecify.annotations.NullMarked;

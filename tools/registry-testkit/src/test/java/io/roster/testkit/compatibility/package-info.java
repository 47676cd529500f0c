/**
 * Compares this checkout with the released commit. {@code bash .ci/compatibility} builds both and
 * runs the integration tests.
 */
@NullMarked
package io.roster.testkit.compatibility;

import org.jspecify.annotations.NullMarked;

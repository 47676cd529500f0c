/**
 * Compares this checkout with the released commits. {@code bash .ci/compatibility} builds them and
 * runs the integration tests.
 */
@NullMarked
package io.roster.testkit.compatibility;

import org.jspecify.annotations.NullMarked;

/** {@code roster bench scale}, which checks the formulas of {@code docs/operations/scale.md}. */
@NullMarked
package io.roster.bench.scale;

import org.jspecify.annotations.NullMarked;

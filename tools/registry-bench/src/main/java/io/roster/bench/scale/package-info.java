/** {@code roster bench scale}, which checks the formulas of {@code docs/SCALE.md}. */
@NullMarked
package io.roster.bench.scale;

import org.jspecify.annotations.NullMarked;

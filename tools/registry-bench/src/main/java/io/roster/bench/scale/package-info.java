/**
 * {@code roster bench scale} and {@code split}: the figures of {@code docs/operations/scale.md}.
 */
@NullMarked
package io.roster.bench.scale;

import org.jspecify.annotations.NullMarked;

/** Tests of the benchmark harness. */
@NullMarked
package io.roster.bench;

import org.jspecify.annotations.NullMarked;

/** Random and mutated inputs for decoders, reproducible from a seed. */
@NullMarked
package io.roster.fuzz;

import org.jspecify.annotations.NullMarked;

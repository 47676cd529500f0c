/** The benchmark of global names. */
@NullMarked
package io.roster.bench.names;

import org.jspecify.annotations.NullMarked;

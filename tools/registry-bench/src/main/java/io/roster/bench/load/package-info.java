/** What Roster and its peers share in the benchmark on a database: JVMs, callers and checks. */
@NullMarked
package io.roster.bench.load;

import org.jspecify.annotations.NullMarked;

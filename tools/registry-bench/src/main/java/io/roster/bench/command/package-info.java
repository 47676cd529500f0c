/** The {@code roster bench} command, which assembles the suites. */
@NullMarked
package io.roster.bench.command;

import org.jspecify.annotations.NullMarked;

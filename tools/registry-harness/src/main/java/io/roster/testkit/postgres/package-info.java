/** A temporary PostgreSQL server for tests, drills and benchmarks. */
@NullMarked
package io.roster.testkit.postgres;

import org.jspecify.annotations.NullMarked;

/** Runs the workloads on Erlang and Elixir. */
@NullMarked
package io.roster.bench.beam;

import org.jspecify.annotations.NullMarked;

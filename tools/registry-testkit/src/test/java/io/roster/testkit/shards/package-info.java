/** Runs the real router, shards and activations in a simulated cluster. */
@NullMarked
package io.roster.testkit.shards;

import org.jspecify.annotations.NullMarked;

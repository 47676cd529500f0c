/** Runs the production gossip protocol in the simulator, checks its invariants and measures it. */
@NullMarked
package io.roster.testkit.gossip;

import org.jspecify.annotations.NullMarked;

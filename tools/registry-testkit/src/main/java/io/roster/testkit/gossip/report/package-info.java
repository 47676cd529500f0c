/** Runs sweeps of gossip simulations and reports them as tables, JSON and HTML. */
@NullMarked
package io.roster.testkit.gossip.report;

import org.jspecify.annotations.NullMarked;

/** Runs names, locks and leases on the voters' log. */
@NullMarked
package io.roster.node.raftregistry.internal;

import org.jspecify.annotations.NullMarked;

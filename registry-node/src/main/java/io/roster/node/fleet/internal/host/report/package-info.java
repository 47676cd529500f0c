/** Records the names, starts, failures and moves of workers, and tells the other nodes. */
@NullMarked
package io.roster.node.fleet.internal.host.report;

import org.jspecify.annotations.NullMarked;

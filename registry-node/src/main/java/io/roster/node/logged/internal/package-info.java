/** Runs names, locks and leases on the voters' log. Only tests choose it so far. */
@NullMarked
package io.roster.node.logged.internal;

import org.jspecify.annotations.NullMarked;

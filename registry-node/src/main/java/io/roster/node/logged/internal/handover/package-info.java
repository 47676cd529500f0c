/** Moves a running node from the default mode to the voters' log. */
@NullMarked
package io.roster.node.logged.internal.handover;

import org.jspecify.annotations.NullMarked;

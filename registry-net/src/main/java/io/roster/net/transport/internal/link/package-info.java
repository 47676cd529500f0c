/** The internal state machine that decides when links between nodes open and close. */
@NullMarked
package io.roster.net.transport.internal.link;

import org.jspecify.annotations.NullMarked;

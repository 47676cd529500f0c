/** The registry as a deterministic function of the voters' log. */
@NullMarked
package io.roster.node.logged.internal.state;

import org.jspecify.annotations.NullMarked;

/** The interfaces of the voters' replicated log, which knows nothing of what it stores. */
@NullMarked
package io.roster.node.log.internal;

import org.jspecify.annotations.NullMarked;

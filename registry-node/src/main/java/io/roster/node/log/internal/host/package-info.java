/** Connects the log to a node's threads and links. Start at {@code LogPart}. */
@NullMarked
package io.roster.node.log.internal.host;

import org.jspecify.annotations.NullMarked;

/** The log's decisions, without threads, files or system clocks. */
@NullMarked
package io.roster.node.log.internal.protocol;

import org.jspecify.annotations.NullMarked;

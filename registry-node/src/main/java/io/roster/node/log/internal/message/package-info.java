/** The values that the log sends and stores. */
@NullMarked
package io.roster.node.log.internal.message;

import org.jspecify.annotations.NullMarked;

/** Remembers why the owners of names and locks have ended. */
@NullMarked
package io.roster.node.names.internal.history;

import org.jspecify.annotations.NullMarked;

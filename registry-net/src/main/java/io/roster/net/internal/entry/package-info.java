/** The node's side of client connections: resolves names, forwards requests and returns replies. */
@NullMarked
package io.roster.net.internal.entry;

import org.jspecify.annotations.NullMarked;

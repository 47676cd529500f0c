/** Calls of registered functions, and starts of registered processes, on a given node. */
@NullMarked
package io.roster.net.rpc;

import org.jspecify.annotations.NullMarked;

/** Calls functions and starts processes on a given node. */
@NullMarked
package io.roster.net.rpc;

import org.jspecify.annotations.NullMarked;

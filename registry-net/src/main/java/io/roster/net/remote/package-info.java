/** Signals between processes on different nodes. */
@NullMarked
package io.roster.net.remote;

import org.jspecify.annotations.NullMarked;

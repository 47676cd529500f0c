/** Signals between processes on different nodes. */
@NullMarked
package io.roster.net.internal.remote;

import org.jspecify.annotations.NullMarked;

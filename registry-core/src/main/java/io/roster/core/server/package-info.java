/** Servers and calls. Start with {@link io.roster.core.server.GenServer}. */
@NullMarked
package io.roster.core.server;

import org.jspecify.annotations.NullMarked;

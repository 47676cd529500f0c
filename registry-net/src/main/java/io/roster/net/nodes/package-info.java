/** Lists, pings and monitors the connected nodes. */
@NullMarked
package io.roster.net.nodes;

import org.jspecify.annotations.NullMarked;

/** Internal: runs the gossip protocol on UDP and TCP sockets. */
@NullMarked
package io.roster.net.membership.internal.udp;

import org.jspecify.annotations.NullMarked;

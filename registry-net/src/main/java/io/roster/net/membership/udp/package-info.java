/** Internal: runs the gossip protocol on UDP and TCP sockets. */
@NullMarked
package io.roster.net.membership.udp;

import org.jspecify.annotations.NullMarked;

/** Internal: code that links, gossip and the client share. */
@NullMarked
package io.roster.net.internal;

import org.jspecify.annotations.NullMarked;

/** Internal: encrypts gossip messages and rotates the keys. */
@NullMarked
package io.roster.net.membership.internal.crypto;

import org.jspecify.annotations.NullMarked;

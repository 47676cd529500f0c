/** Internal: adapters that links and gossip share. */
@NullMarked
package io.roster.net.internal;

import org.jspecify.annotations.NullMarked;

/** Finds seeds through DNS host names and SRV records. */
@NullMarked
package io.roster.net.membership.discovery;

import org.jspecify.annotations.NullMarked;

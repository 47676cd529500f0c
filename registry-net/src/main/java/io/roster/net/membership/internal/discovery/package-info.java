/** Finds seeds through DNS host names and SRV records. */
@NullMarked
package io.roster.net.membership.internal.discovery;

import org.jspecify.annotations.NullMarked;

/** Resolves host names for clients and nodes. */
@NullMarked
package io.roster.net.internal.dns;

import org.jspecify.annotations.NullMarked;

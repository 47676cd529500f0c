/** The HTTP port for programs in other languages, and what it shares with the admin port. */
@NullMarked
package io.roster.node.http.internal;

import org.jspecify.annotations.NullMarked;

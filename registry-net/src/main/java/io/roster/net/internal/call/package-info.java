/** What nodes and clients share for calls that do not block: their order and their futures. */
@NullMarked
package io.roster.net.internal.call;

import org.jspecify.annotations.NullMarked;

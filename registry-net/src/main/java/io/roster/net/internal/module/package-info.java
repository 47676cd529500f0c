/** Collects what modules register, for a node or a client. */
@NullMarked
package io.roster.net.internal.module;

import org.jspecify.annotations.NullMarked;

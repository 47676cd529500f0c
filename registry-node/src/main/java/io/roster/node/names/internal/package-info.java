/**
 * The name protocol ({@link io.roster.node.names.internal.NameTable}) and its store interface,
 * without clock, thread or socket.
 */
@NullMarked
package io.roster.node.names.internal;

import org.jspecify.annotations.NullMarked;

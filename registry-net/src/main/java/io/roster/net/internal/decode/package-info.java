/** Decodes the messages that a node receives, within its budget and without stalling its I/O. */
@NullMarked
package io.roster.net.internal.decode;

import org.jspecify.annotations.NullMarked;

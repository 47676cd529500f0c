/** Reads, writes and copies the fields of a value, and reuses the unchanged parts of a state. */
@NullMarked
package io.roster.net.codec.internal;

import org.jspecify.annotations.NullMarked;

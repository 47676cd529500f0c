/** What Roster's own modules need of the codec beyond its public API. */
@NullMarked
package io.roster.net.internal.codec;

import org.jspecify.annotations.NullMarked;

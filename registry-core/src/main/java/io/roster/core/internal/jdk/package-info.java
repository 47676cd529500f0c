/** Adapts the JDK's APIs that are newer than Java 21, on which a client must run. */
@NullMarked
package io.roster.core.internal.jdk;

import org.jspecify.annotations.NullMarked;

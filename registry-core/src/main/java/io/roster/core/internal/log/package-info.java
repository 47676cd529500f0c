/** Keeps a blocked log from blocking the threads that write to it. */
@NullMarked
package io.roster.core.internal.log;

import org.jspecify.annotations.NullMarked;

/** Traces messages with OpenTelemetry, if it is on the class path. */
@NullMarked
package io.roster.net.internal.tracing;

import org.jspecify.annotations.NullMarked;

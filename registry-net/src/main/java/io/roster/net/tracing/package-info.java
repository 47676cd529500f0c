/** Traces of messages, with OpenTelemetry if the application has it. */
@NullMarked
package io.roster.net.tracing;

import org.jspecify.annotations.NullMarked;

/** Keeps failures that repeat from flooding the log. */
@NullMarked
package io.roster.core.internal.report;

import org.jspecify.annotations.NullMarked;

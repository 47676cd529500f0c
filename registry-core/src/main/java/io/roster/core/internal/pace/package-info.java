/** How often something may repeat: retries and log lines. */
@NullMarked
package io.roster.core.internal.pace;

import org.jspecify.annotations.NullMarked;

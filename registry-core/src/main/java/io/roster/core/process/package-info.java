/** The API for processes: start them, send messages, link, monitor and inspect. */
@NullMarked
package io.roster.core.process;

import org.jspecify.annotations.NullMarked;

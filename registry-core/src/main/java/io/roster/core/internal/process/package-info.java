/** Implements processes: mailboxes, links, monitors, requests and exits. */
@NullMarked
package io.roster.core.internal.process;

import org.jspecify.annotations.NullMarked;

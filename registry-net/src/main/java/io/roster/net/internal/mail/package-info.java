/** The built-in messages that carry exactly-once calls and stored messages to workers. */
@NullMarked
package io.roster.net.internal.mail;

import org.jspecify.annotations.NullMarked;

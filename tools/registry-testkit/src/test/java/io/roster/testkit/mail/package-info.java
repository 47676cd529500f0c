/** Runs the real logic of exactly-once calls, reliable sends and timers in a simulated bank. */
@NullMarked
package io.roster.testkit.mail;

import org.jspecify.annotations.NullMarked;

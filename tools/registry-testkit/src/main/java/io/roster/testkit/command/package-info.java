/** The commands {@code roster drill} and {@code roster sim}. */
@NullMarked
package io.roster.testkit.command;

import org.jspecify.annotations.NullMarked;

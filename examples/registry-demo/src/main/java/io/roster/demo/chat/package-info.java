/** The example application: chat rooms as workers. */
@NullMarked
package io.roster.demo.chat;

import org.jspecify.annotations.NullMarked;

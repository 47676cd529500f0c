/** Sends the input to the rooms and verifies what they stored. */
@NullMarked
package io.roster.demo.replay;

import org.jspecify.annotations.NullMarked;

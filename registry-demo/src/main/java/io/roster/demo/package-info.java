/** The {@code roster demo} command: replays a chat while nodes join and fail. */
@NullMarked
package io.roster.demo;

import org.jspecify.annotations.NullMarked;

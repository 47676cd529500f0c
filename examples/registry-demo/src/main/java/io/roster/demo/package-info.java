/** The {@code roster demo} command: a chat under load while nodes and the network fail. */
@NullMarked
package io.roster.demo;

import org.jspecify.annotations.NullMarked;

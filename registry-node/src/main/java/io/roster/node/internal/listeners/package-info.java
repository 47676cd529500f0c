/** Keeps the application's listeners off the threads of the protocols. */
@NullMarked
package io.roster.node.internal.listeners;

import org.jspecify.annotations.NullMarked;

/** The {@code roster} command line, starting at {@link io.roster.node.cli.Main}. */
@NullMarked
package io.roster.node.cli;

import org.jspecify.annotations.NullMarked;

/** The commands that run a node or a local cluster. */
@NullMarked
package io.roster.node.cli.internal.launch;

import org.jspecify.annotations.NullMarked;

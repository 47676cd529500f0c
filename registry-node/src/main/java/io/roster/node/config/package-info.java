/** The options of a node, set in code or read from a file, the environment and flags. */
@NullMarked
package io.roster.node.config;

import org.jspecify.annotations.NullMarked;

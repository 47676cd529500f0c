/** The settings of connections between nodes, and between clients and nodes. */
@NullMarked
package io.roster.net.options;

import org.jspecify.annotations.NullMarked;

/** A network between local nodes that can be split without root or tools. */
@NullMarked
package io.roster.node.cli.internal.network;

import org.jspecify.annotations.NullMarked;

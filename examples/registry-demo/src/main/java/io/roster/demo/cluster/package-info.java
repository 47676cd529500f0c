/** The nodes of the demo and the network between them. */
@NullMarked
package io.roster.demo.cluster;

import org.jspecify.annotations.NullMarked;

/** Subscribers of topics that are not processes: callbacks, and the clients of a node. */
@NullMarked
package io.roster.net.internal.topic;

import org.jspecify.annotations.NullMarked;

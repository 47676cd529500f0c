/** Internal: name resolution for the clients part of a node. */
@NullMarked
package io.roster.node.internal.clients;

import org.jspecify.annotations.NullMarked;

/** Internal: name resolution for the clients part of a node. */
@NullMarked
package io.roster.node.clients;

import org.jspecify.annotations.NullMarked;

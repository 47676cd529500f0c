/** The thread and the links of the shards on a running node. The packages below build on them. */
@NullMarked
package io.roster.node.fleet.internal.host;

import org.jspecify.annotations.NullMarked;

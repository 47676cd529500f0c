/** A network on one machine that can be cut: Linux network namespaces, a bridge and nftables. */
@NullMarked
package io.roster.testkit.network;

import org.jspecify.annotations.NullMarked;

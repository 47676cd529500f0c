/** Links and client connections over TCP; start with {@code NettyTransport}. */
@NullMarked
package io.roster.net.transport.internal.netty;

import org.jspecify.annotations.NullMarked;

/** Interfaces for sending ordered frames to nodes and clients. */
@NullMarked
package io.roster.net.transport;

import org.jspecify.annotations.NullMarked;

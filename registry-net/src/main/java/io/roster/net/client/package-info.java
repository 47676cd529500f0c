/** The client for programs outside the cluster: {@link io.roster.net.client.RosterClient}. */
@NullMarked
package io.roster.net.client;

import org.jspecify.annotations.NullMarked;

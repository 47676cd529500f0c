/** Sends the traffic between local nodes through the JVM that started them, which can cut it. */
@NullMarked
package io.roster.net.internal.detour;

import org.jspecify.annotations.NullMarked;

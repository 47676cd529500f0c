/** What servers, workers and the network implement to plug into the runtime. */
@NullMarked
package io.roster.core.internal.hook;

import org.jspecify.annotations.NullMarked;

/** Parses the URL of a store, and keeps its password out of messages. */
@NullMarked
package io.roster.node.config.internal;

import org.jspecify.annotations.NullMarked;

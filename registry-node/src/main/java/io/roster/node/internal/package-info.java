/** Assembles the topics into a node, and stops them in order. No topic depends on it. */
@NullMarked
package io.roster.node.internal;

import org.jspecify.annotations.NullMarked;

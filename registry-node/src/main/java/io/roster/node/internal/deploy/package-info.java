/** Compares the types of two builds of an application, before the newer one is deployed. */
@NullMarked
package io.roster.node.internal.deploy;

import org.jspecify.annotations.NullMarked;

/** The interface that all name registries implement. */
@NullMarked
package io.roster.core.naming;

import org.jspecify.annotations.NullMarked;

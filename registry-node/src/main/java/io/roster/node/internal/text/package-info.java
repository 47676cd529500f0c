/** Internal: text for operators. */
@NullMarked
package io.roster.node.internal.text;

import org.jspecify.annotations.NullMarked;

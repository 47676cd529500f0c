/** Internal: reads the files and values that users write. */
@NullMarked
package io.roster.net.internal.input;

import org.jspecify.annotations.NullMarked;

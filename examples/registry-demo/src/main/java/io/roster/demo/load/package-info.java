/** Sends posts to the rooms and accounts for each of them. */
@NullMarked
package io.roster.demo.load;

import org.jspecify.annotations.NullMarked;

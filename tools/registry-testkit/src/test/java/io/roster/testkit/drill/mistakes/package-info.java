/**
 * Small applications with mistakes that people have reported from other libraries, for the
 * application drill.
 *
 * <p>Each class has one mistake in its nested class {@code Faulty}, and a twin that follows the
 * manual in {@code Correct}. Both are node modules, or clients with a {@code main}. They use only
 * the public API, and know nothing of the drill.
 */
@NullMarked
package io.roster.testkit.drill.mistakes;

import org.jspecify.annotations.NullMarked;

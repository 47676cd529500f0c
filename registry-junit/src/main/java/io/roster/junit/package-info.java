/** Test support for applications: a real cluster inside a JUnit test. */
@NullMarked
package io.roster.junit;

import org.jspecify.annotations.NullMarked;

/** Runs a node or a client in a Spring Boot application, configured by {@code roster.*}. */
@NullMarked
package io.roster.spring;

import org.jspecify.annotations.NullMarked;

/** The user module of the container test. */
@NullMarked
package io.roster.deploy.echo;

import org.jspecify.annotations.NullMarked;

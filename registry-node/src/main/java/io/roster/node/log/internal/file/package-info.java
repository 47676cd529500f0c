/**
 * A voter's durable storage. Start at {@link io.roster.node.log.internal.file.LogFile}. The format
 * is described in {@code docs/contributors/internals/log-files.md}.
 */
@NullMarked
package io.roster.node.log.internal.file;

import org.jspecify.annotations.NullMarked;

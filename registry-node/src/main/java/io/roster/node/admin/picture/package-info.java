/** Internal: the data of the status page: the verdict, the history and changes of workers. */
@NullMarked
package io.roster.node.admin.picture;

import org.jspecify.annotations.NullMarked;

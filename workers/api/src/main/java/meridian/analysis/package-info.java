/** Queries and models: what a node shares with its workers. */
@NullMarked
package meridian.analysis;

import org.jspecify.annotations.NullMarked;

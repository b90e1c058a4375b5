/** Trains models and scores rows, for queries and for pipelines. */
@NullMarked
package meridian.model;

import org.jspecify.annotations.NullMarked;

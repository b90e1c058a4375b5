/** Finds damaged and missing pages in a replica's files. */
@NullMarked
package meridian.postgres.verify;

import org.jspecify.annotations.NullMarked;

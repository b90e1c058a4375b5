/** The base of the fuzz targets, whose saved inputs run as ordinary tests. */
@NullMarked
package meridian.testkit.fuzz;

import org.jspecify.annotations.NullMarked;

/** Background jobs: repair, scrub, garbage collection, lifecycle. */
@NullMarked
package meridian.files.maintenance;

import org.jspecify.annotations.NullMarked;

/** The configuration, and the databases' rows in the system state. */
@NullMarked
package meridian.postgres.catalog;

import org.jspecify.annotations.NullMarked;

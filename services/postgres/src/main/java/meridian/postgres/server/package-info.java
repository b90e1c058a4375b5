/** The adapter for PostgreSQL's programs, files and SQL. */
@NullMarked
package meridian.postgres.server;

import org.jspecify.annotations.NullMarked;

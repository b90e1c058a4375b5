/** Base backups, the WAL archive, and point-in-time recovery. */
@NullMarked
package meridian.postgres.backup;

import org.jspecify.annotations.NullMarked;

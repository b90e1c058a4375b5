/** Scheduled backups of all spaces, each verified by a test restore. */
@NullMarked
package meridian.backup;

import org.jspecify.annotations.NullMarked;

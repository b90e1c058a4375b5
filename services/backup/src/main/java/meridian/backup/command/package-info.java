/** The commands for backups. */
@NullMarked
package meridian.backup.command;

import org.jspecify.annotations.NullMarked;

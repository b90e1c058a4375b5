/** Topics and the offsets of their groups in backups. */
@NullMarked
package meridian.kafka.backup;

import org.jspecify.annotations.NullMarked;

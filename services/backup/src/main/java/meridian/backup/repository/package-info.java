/** The format of backups: records in deduplicated chunks, chunks in packs, and a manifest for each backup. */
@NullMarked
package meridian.backup.repository;

import org.jspecify.annotations.NullMarked;

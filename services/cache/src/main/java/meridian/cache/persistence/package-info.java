/** The persistent cache: append-only files, replication to a majority, and backups. */
@NullMarked
package meridian.cache.persistence;

import org.jspecify.annotations.NullMarked;

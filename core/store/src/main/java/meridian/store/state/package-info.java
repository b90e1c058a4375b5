/** The state machine of one replica: writes the applied entries to RocksDB, and provides views, snapshots, checksums and compaction. */
@NullMarked
package meridian.store.state;

import org.jspecify.annotations.NullMarked;

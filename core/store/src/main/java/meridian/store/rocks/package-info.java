/** The state's RocksDB layout, verification and read access. */
@NullMarked
package meridian.store.rocks;

import org.jspecify.annotations.NullMarked;

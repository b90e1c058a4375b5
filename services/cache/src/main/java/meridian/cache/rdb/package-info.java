/** Reads the values that Redis and Valkey return for DUMP. */
@NullMarked
package meridian.cache.rdb;

import org.jspecify.annotations.NullMarked;

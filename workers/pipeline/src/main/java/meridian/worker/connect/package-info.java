/** Copies records between staging topics and databases, HTTP APIs, the store and the cache, outside Flink. */
@NullMarked
package meridian.worker.connect;

import org.jspecify.annotations.NullMarked;

/** One cluster with the store, Kafka, the cache and files in use: its idle cost, and how their loads affect the store. */
@NullMarked
package meridian.bench.mixed;

import org.jspecify.annotations.NullMarked;

/** Meridian's Kafka next to Kafka as it is installed otherwise. */
@NullMarked
package meridian.bench.kafka;

import org.jspecify.annotations.NullMarked;

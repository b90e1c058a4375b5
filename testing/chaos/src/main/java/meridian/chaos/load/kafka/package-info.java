/** The workload and checker of Kafka. */
@NullMarked
package meridian.chaos.load.kafka;

import org.jspecify.annotations.NullMarked;

/** The cluster's brokers: their ids, addresses and racks. */
@NullMarked
package meridian.kafka.membership;

import org.jspecify.annotations.NullMarked;

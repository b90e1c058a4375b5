/** Decides how many replicas a partition has and on which brokers, and moves them there. */
@NullMarked
package meridian.kafka.placement;

import org.jspecify.annotations.NullMarked;

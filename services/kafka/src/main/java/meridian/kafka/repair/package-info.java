/** Finds damaged replicas, sets their files aside, and keeps them from overruling intact ones. See decision 76. */
@NullMarked
package meridian.kafka.repair;

import org.jspecify.annotations.NullMarked;

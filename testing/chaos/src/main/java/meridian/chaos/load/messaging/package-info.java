/** The workload of messaging. */
@NullMarked
package meridian.chaos.load.messaging;

import org.jspecify.annotations.NullMarked;

/** The decision logic. It uses no clock, thread or I/O. */
@NullMarked
package meridian.autoscale.policy;

import org.jspecify.annotations.NullMarked;

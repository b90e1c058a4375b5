/** Defines a process, and the interface that starts, stops and observes processes. */
@NullMarked
package meridian.run;

import org.jspecify.annotations.NullMarked;

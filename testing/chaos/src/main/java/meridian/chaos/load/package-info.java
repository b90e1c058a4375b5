/** Workloads and their checkers. They know nodes only by address, and nothing of the faults. */
@NullMarked
package meridian.chaos.load;

import org.jspecify.annotations.NullMarked;

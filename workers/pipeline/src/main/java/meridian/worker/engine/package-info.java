/** Runs jobs on Flink, within the worker or on an external cluster. */
@NullMarked
package meridian.worker.engine;

import org.jspecify.annotations.NullMarked;

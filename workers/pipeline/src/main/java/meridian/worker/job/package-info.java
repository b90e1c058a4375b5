/** Compiles a pipeline to a Flink job. Start with {@link meridian.worker.job.Compiler}. */
@NullMarked
package meridian.worker.job;

import org.jspecify.annotations.NullMarked;

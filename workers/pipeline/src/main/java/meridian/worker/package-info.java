/** The process that runs one pipeline. Start with {@link meridian.worker.PipelineRun}. */
@NullMarked
package meridian.worker;

import org.jspecify.annotations.NullMarked;

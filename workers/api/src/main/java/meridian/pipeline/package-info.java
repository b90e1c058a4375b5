/** The pipeline file, and the calls between a node and its workers. Start with {@link meridian.pipeline.Pipeline}. */
@NullMarked
package meridian.pipeline;

import org.jspecify.annotations.NullMarked;

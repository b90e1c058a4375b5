/** Deploys, places and supervises data pipelines. Start with {@link meridian.flow.RunningFlow}. */
@NullMarked
package meridian.flow;

import org.jspecify.annotations.NullMarked;

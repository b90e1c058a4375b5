/** All code that depends on the internals of Flink's runtime. {@code docs/patches.md} gives the reason for each patch. */
@NullMarked
package meridian.worker.patch;

import org.jspecify.annotations.NullMarked;

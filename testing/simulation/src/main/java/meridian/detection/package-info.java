/** A simulation of failure detection: between nodes, and by the registry's health checks. */
@NullMarked
package meridian.detection;

import org.jspecify.annotations.NullMarked;

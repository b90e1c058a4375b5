/** Replays a load curve against a model of a service. */
@NullMarked
package meridian.autoscale.simulation;

import org.jspecify.annotations.NullMarked;

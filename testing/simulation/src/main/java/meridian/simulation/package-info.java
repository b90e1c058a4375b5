/** Runs the modules' simulation scenarios for any number of seeds. */
@NullMarked
package meridian.simulation;

import org.jspecify.annotations.NullMarked;

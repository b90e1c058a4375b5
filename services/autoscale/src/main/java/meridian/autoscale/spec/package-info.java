/** The target file. */
@NullMarked
package meridian.autoscale.spec;

import org.jspecify.annotations.NullMarked;

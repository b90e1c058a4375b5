/** An example of a component. */
@NullMarked
package meridian.greeting;

import org.jspecify.annotations.NullMarked;

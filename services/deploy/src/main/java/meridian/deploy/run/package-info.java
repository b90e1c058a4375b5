/** Starts jobs, release commands and one-off commands, each at most once. */
@NullMarked
package meridian.deploy.run;

import org.jspecify.annotations.NullMarked;

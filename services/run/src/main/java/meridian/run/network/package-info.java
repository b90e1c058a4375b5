/** The private network between the instances of applications, and what they may reach outside of it. See docs/runner.md. */
@NullMarked
package meridian.run.network;

import org.jspecify.annotations.NullMarked;

/** Takes a release to the instances, or rolls it back. */
@NullMarked
package meridian.deploy.rollout;

import org.jspecify.annotations.NullMarked;

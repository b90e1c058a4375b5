/** Deploys applications: their builds, releases, secrets and jobs. */
@NullMarked
package meridian.deploy;

import org.jspecify.annotations.NullMarked;

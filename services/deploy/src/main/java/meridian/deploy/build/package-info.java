/** Uploads, stores and unpacks the files of applications. */
@NullMarked
package meridian.deploy.build;

import org.jspecify.annotations.NullMarked;

/** The workload of S3. */
@NullMarked
package meridian.chaos.load.files;

import org.jspecify.annotations.NullMarked;

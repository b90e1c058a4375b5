/** S3-compatible object storage. Start with {@link meridian.files.FilesComponent}. */
@NullMarked
package meridian.files;

import org.jspecify.annotations.NullMarked;

/** The cluster's buckets as a file system of Flink, with the credentials of one pipeline. */
@NullMarked
package meridian.worker.storage;

import org.jspecify.annotations.NullMarked;

/** Files next to Ceph's radosgw. */
@NullMarked
package meridian.bench.files;

import org.jspecify.annotations.NullMarked;

/** Keys and values next to etcd. */
@NullMarked
package meridian.bench.etcd;

import org.jspecify.annotations.NullMarked;

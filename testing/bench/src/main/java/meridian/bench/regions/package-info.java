/** Meridian next to etcd, with one node in each of three regions. */
@NullMarked
package meridian.bench.regions;

import org.jspecify.annotations.NullMarked;

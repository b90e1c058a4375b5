/**
 * The etcd v3 API over gRPC: translates between etcd's messages and the store's records, and decides nothing.
 *
 * <p>Start with {@link meridian.etcd.EtcdServer}.
 */
@NullMarked
package meridian.etcd;

import org.jspecify.annotations.NullMarked;

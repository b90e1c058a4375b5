/**
 * The {@code meridian} command: runs a local cluster and manages local and remote ones.
 *
 * <p>It is a gRPC client like any etcd client, and uses lower modules only to start nodes and read their archives.
 */
@NullMarked
package meridian.cli;

import org.jspecify.annotations.NullMarked;

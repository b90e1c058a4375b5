/** The certificate authorities of a cluster, the renewal of the nodes' certificates, and joins with a token. */
@NullMarked
package meridian.node.pki;

import org.jspecify.annotations.NullMarked;

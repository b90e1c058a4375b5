/** The services that clients call: translate between etcd's messages and the store's records. */
@NullMarked
package meridian.etcd.service;

import org.jspecify.annotations.NullMarked;

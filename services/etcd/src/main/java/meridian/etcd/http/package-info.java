/** HTTP/1.1 on the port of gRPC: etcd's methods with JSON, and pages. */
@NullMarked
package meridian.etcd.http;

import org.jspecify.annotations.NullMarked;

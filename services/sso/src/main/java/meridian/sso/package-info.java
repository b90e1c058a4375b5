/** Single sign-on with OpenID Connect, and the exchange of the identity tokens of workloads. */
@NullMarked
package meridian.sso;

import org.jspecify.annotations.NullMarked;

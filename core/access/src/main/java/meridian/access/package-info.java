/**
 * Access control: users, roles, tokens and permissions as state and rules, logins, and the audit log. The state is
 * replicated with the store's, which calls the {@link meridian.access.Authorizer} in the state in which a request is
 * executed.
 */
@NullMarked
package meridian.access;

import org.jspecify.annotations.NullMarked;

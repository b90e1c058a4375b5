package meridian.access;

import java.util.List;
import meridian.base.Bytes;

/** A change of users, roles or permissions. Passwords are only included as hashes. */
public sealed interface AccessChange {
    /** @param tokenKey signs tokens from now on; regenerated each time, which invalidates older tokens */
    record Enable(Bytes tokenKey) implements AccessChange {
        /** Omits the key, which is a secret. */
        @Override
        public String toString() {
            return "Enable";
        }
    }

    record Disable() implements AccessChange {}

    /** Ends all logins by password, and keeps whoever had the old key from forging one. API tokens stay valid. */
    record ReplaceTokenKey(Bytes tokenKey) implements AccessChange {
        @Override
        public String toString() {
            return "ReplaceTokenKey";
        }
    }

    /** @param hash empty for a user who cannot log in with a password */
    record AddUser(String name, String hash) implements AccessChange {
        @Override
        public String toString() {
            return "AddUser[" + name + "]";
        }
    }

    record DeleteUser(String name) implements AccessChange {}

    record ChangePassword(String name, String hash) implements AccessChange {
        @Override
        public String toString() {
            return "ChangePassword[" + name + "]";
        }
    }

    record GrantRole(String user, String role) implements AccessChange {}

    record RevokeRole(String user, String role) implements AccessChange {}

    record AddRole(String name) implements AccessChange {}

    record DeleteRole(String name) implements AccessChange {}

    record GrantPermission(String role, Permission permission) implements AccessChange {}

    /** @param kind as in {@link Permission} */
    record RevokePermission(String role, String kind, Bytes name, Bytes end) implements AccessChange {}

    /** @param hash of the secret; the creation time serves as the current time when this is applied */
    record CreateToken(ApiToken token, Bytes hash) implements AccessChange {
        @Override
        public String toString() {
            return "CreateToken[" + token + "]";
        }
    }

    record RevokeToken(String id) implements AccessChange {}

    /** Changes the expiry of a token, unless it has been revoked. */
    record RenewToken(String id, long expiresMillis) implements AccessChange {}

    /** Creates a user of an identity provider, or replaces its roles. It fails if the name has another owner. Unknown roles are ignored. */
    record SetExternalUser(String name, ExternalId owner, List<String> roles) implements AccessChange {}
}

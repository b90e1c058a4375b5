package meridian.sso;

import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.Optional;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.ApiToken;
import meridian.api.StoreReplies;
import meridian.component.NodeContext;
import meridian.server.Refusal;

/** Changes the users and the tokens that come from identity providers. They are ordinary ones, so every protocol accepts and revokes them. */
record ExternalUsers(NodeContext node, SsoConfig config) {
    Access state() {
        return node.access().state();
    }

    long count() {
        return state().users().values().stream()
                .filter(user -> user.external().isPresent())
                .count();
    }

    void requireAccessControl() {
        Refusal.unless(state().enabled(), REFUSED, "Access control is off, so there is nothing to log in to.");
    }

    /** Refuses a name that belongs to a local user or to another person. */
    void requireOwnName(Identity identity) {
        Failures.denyUnless(
                state().user(identity.user()).stream()
                        .allMatch(user -> user.external().equals(Optional.of(identity.owner()))),
                "The name " + identity.user() + " belongs to another user of the cluster. Root can delete that user.");
    }

    /** Creates the user, or updates its roles. */
    void set(Identity identity) {
        node.state().catchUp();
        requireOwnName(identity);
        Optional<Access.User> current = state().user(identity.user());
        Refusal.unless(
                current.isPresent() || count() < config.usersMax(),
                REFUSED,
                "The cluster has reached sso.users-max: root has to delete users.");
        if (current.isEmpty()) {
            store(identity);
        } else {
            updateRoles(identity);
        }
    }

    /** Does nothing if the user has been deleted. */
    void updateRoles(Identity identity) {
        if (state().user(identity.user())
                .filter(user -> !user.roles().equals(identity.roles()))
                .isPresent()) {
            store(identity);
        }
    }

    private void store(Identity identity) {
        StoreReplies.await(node.store()
                .accounts()
                .change(new AccessChange.SetExternalUser(identity.user(), identity.owner(), identity.roles())));
    }

    ApiToken.Issued createToken(String user, String title, long expiresMillis) {
        // A time to live of zero would mean that it never expires.
        Duration life = Duration.ofMillis(
                Math.max(1, expiresMillis - node.environment().clock().unixMillis()));
        return StoreReplies.await(node.store().accounts().createToken(user, title, life))
                .value();
    }

    void renewToken(String id, long expiresMillis) {
        if (state().token(id)
                .filter(token -> token.content().expiresMillis() != expiresMillis)
                .isPresent()) {
            changeIfPresent(new AccessChange.RenewToken(id, expiresMillis));
        }
    }

    void revokeToken(String id) {
        changeIfPresent(new AccessChange.RevokeToken(id));
    }

    void deleteAll(String provider) {
        state().users().values().stream()
                .filter(user -> user.external()
                        .filter(owner -> owner.provider().equals(provider))
                        .isPresent())
                .forEach(user -> changeIfPresent(new AccessChange.DeleteUser(user.name())));
    }

    private void changeIfPresent(AccessChange change) {
        try {
            StoreReplies.await(node.store().accounts().change(change));
        } catch (Refusal e) {
            if (e.code() != NOT_FOUND) {
                throw e;
            }
        }
    }
}

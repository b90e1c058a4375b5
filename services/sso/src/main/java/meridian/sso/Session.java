package meridian.sso;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import meridian.access.Access;

/**
 * A person's login. It stays valid while the provider confirms it. All times are Unix time.
 *
 * @param id that of its token; at a gateway, the hash of its cookie and its origin
 * @param origin of the gateway's site; empty for a session of the console or the command line
 * @param confirmedMillis when the request was sent with which the provider last confirmed it
 * @param expiresMillis when it ends unless it is renewed
 * @param endsMillis when it ends in any case
 * @param tokens the latest end of each token that ends with it, by id
 */
record Session(
        String id,
        String origin,
        Identity identity,
        String refreshToken,
        long createdMillis,
        long confirmedMillis,
        long expiresMillis,
        long endsMillis,
        Map<String, Long> tokens) {
    boolean isOfGateway() {
        return !origin.isEmpty();
    }

    /** The second half of the lifetime is left for retries. */
    boolean isDue(long now) {
        return expiresMillis < endsMillis && now >= (confirmedMillis + expiresMillis) / 2;
    }

    /** Returns why it has ended, if it has. */
    Optional<String> endReason(long now, Access access, Set<String> providers) {
        if (now >= expiresMillis) {
            return Optional.of(
                    now >= endsMillis ? "It has reached its lifetime." : "The provider has not confirmed it in time.");
        }
        if (!providers.contains(identity.owner().provider())) {
            return Optional.of("The provider has been deleted.");
        }
        return Optional.of("Its token has been revoked.")
                .filter(_ -> !isOfGateway() && access.token(id).isEmpty());
    }

    Session renewed(Identity current, long confirmed, long lifetimeMillis) {
        return new Session(
                id,
                origin,
                current,
                refreshToken,
                createdMillis,
                confirmed,
                Math.min(endsMillis, confirmed + lifetimeMillis),
                endsMillis,
                tokens);
    }

    Session withRefreshToken(String token) {
        return new Session(
                id, origin, identity, token, createdMillis, confirmedMillis, expiresMillis, endsMillis, tokens);
    }

    /** Adds a token, and removes the tokens that no longer exist. */
    Session withToken(String token, long ends, Access access) {
        Map<String, Long> next = new TreeMap<>(tokens);
        next.keySet().retainAll(access.tokens().keySet());
        next.put(token, ends);
        return new Session(
                id, origin, identity, refreshToken, createdMillis, confirmedMillis, expiresMillis, endsMillis, next);
    }

    /** Omits the refresh token. */
    @Override
    public String toString() {
        return identity.user();
    }
}

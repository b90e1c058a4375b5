package meridian.cache.engine;

import java.util.Optional;
import java.util.function.Consumer;
import meridian.access.Caller;
import meridian.base.Bytes;

/** Authenticates clients and authorizes their commands. The shard's thread calls it, so it must not block. */
public interface AccessRules {
    String WRONG_PASSWORD = "WRONGPASS invalid username-password pair or user is disabled.";

    /** Allows everything. */
    AccessRules NONE = new AccessRules() {
        @Override
        public Optional<String> refusal(Client client, Command command, byte[][] args) {
            return Optional.empty();
        }

        @Override
        public boolean isUnauthenticated(Caller caller, boolean local) {
            return false;
        }

        @Override
        public void login(
                Client client, String user, String secret, Consumer<Caller> accepted, Consumer<String> failed) {
            accepted.accept(user.isEmpty() ? Caller.ANONYMOUS : new Caller.Certified(user));
        }
    };

    /** Returns the error reply if the client may not run this command. */
    Optional<String> refusal(Client client, Command command, byte[][] args);

    /**
     * Returns whether the client could run a command that it has not sent. Unlike {@link #refusal}, it leaves no entry
     * in the audit log.
     */
    default boolean allows(Client client, Command command, byte[][] args) {
        return refusal(client, command, args).isEmpty();
    }

    /** Returns the error reply if the caller lacks a permission for the command. A router asks before it divides a command among shards. */
    default Optional<String> denial(Caller caller, ClientOrigin origin, Command command, byte[][] args) {
        return Optional.empty();
    }

    /** Returns whether the caller may read all keys with this prefix. */
    default boolean mayReadAll(Caller caller, Bytes prefix) {
        return true;
    }

    /** @param local whether the client is on the same machine */
    boolean isUnauthenticated(Caller caller, boolean local);

    /** Passes the caller or the error reply to one of the callbacks, on the shard's thread, now or later. */
    void login(Client client, String user, String secret, Consumer<Caller> accepted, Consumer<String> failed);

    /** Returns true once after each change that can affect connected clients. */
    default boolean pollChange() {
        return false;
    }

    /** Returns whether users and roles are known. Until then every client would count as unauthenticated. */
    default boolean isReady() {
        return true;
    }
}

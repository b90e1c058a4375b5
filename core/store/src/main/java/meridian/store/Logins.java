package meridian.store;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.Access;
import meridian.access.AccessConfig;
import meridian.access.AccessProblem;
import meridian.access.ApiTokens;
import meridian.access.Caller;
import meridian.access.FailedLogins;
import meridian.access.Passwords;
import meridian.access.Tokens;
import meridian.base.AddressBlock;
import meridian.base.Clock;
import meridian.base.Randomness;
import meridian.base.Ticker;
import meridian.store.state.StoreMachine;
import meridian.store.state.View;

/** Turns passwords into tokens and tokens into callers. */
final class Logins implements AutoCloseable {
    /** Longer names and passwords are invalid: they are neither checked nor stored. */
    private static final int NAME_LENGTH_MAX = 4_096;

    private static final int PASSWORD_LENGTH_MAX = 4_096;

    private final StoreMachine machine;
    private final Reader reader;
    private final Passwords passwords;
    private volatile Tokens tokens;
    private final ApiTokens apiTokens;
    private final FailedLogins failures;

    Logins(
            StoreMachine machine,
            Reader reader,
            AccessConfig config,
            Clock clock,
            Ticker ticker,
            Randomness randomness) {
        this.machine = machine;
        this.reader = reader;
        this.passwords = new Passwords(config, randomness);
        this.tokens = new Tokens(config, clock, ticker, randomness);
        this.apiTokens = new ApiTokens(clock, randomness);
        this.failures = new FailedLogins(config, ticker);
    }

    Passwords passwords() {
        return passwords;
    }

    Tokens tokens() {
        return tokens;
    }

    void useTokens(Tokens shared) {
        tokens = shared;
    }

    ApiTokens apiTokens() {
        return apiTokens;
    }

    CompletableFuture<Reply<String>> login(String name, String password, String from) {
        if (name.length() > NAME_LENGTH_MAX || password.length() > PASSWORD_LENGTH_MAX) {
            return refused(new StoreError.AccessRefused(AccessProblem.LOGIN_FAILED));
        }
        return reader.linearizable(true, Logins::seen).thenCompose(reply -> switch (reply) {
            case Reply.Done<Access>(Access access, Reply.Header header) ->
                login(access, header, new Attempt(name, password, from));
            case Reply<Access> failed -> CompletableFuture.completedFuture(failed.failure());
        });
    }

    /** Keeps passwords out of toString(). */
    private record Attempt(String name, String password, String from) {
        @Override
        public String toString() {
            return name + " from " + from;
        }
    }

    private static Reply<Access> seen(View view) {
        return new Reply.Done<>(view.access(), Reader.header(view));
    }

    private CompletableFuture<Reply<String>> login(Access access, Reply.Header header, Attempt attempt) {
        if (!access.enabled()) {
            // For clients that only know passwords, the owner's secret is its own login token.
            return tokens.isOwnerSecret(attempt.password)
                    ? CompletableFuture.completedFuture(new Reply.Done<>(attempt.password, header))
                    : refused(new StoreError.AccessRefused(AccessProblem.NOT_ENABLED));
        }
        // For clients that only know passwords. The API token is its own login token, and so stays revocable.
        if (apiTokens.read(attempt.password, access) instanceof Tokens.Reading.Valid(Caller caller)
                && Caller.nameOf(caller).equals(attempt.name)) {
            return CompletableFuture.completedFuture(new Reply.Done<>(attempt.password, header));
        }
        AddressBlock client = AddressBlock.of(attempt.from);
        if (failures.isLockedOut(attempt.name, client)) {
            return refused(new StoreError.AccessRefused(AccessProblem.LOCKED_OUT));
        }
        return passwords.compareLater(client, () -> compare(access, header, attempt, client));
    }

    /** Throttling is checked only now: other attempts of the same client may have failed while this one waited. */
    private Reply<String> compare(Access access, Reply.Header header, Attempt attempt, AddressBlock client) {
        if (!failures.admits(attempt.name, client)) {
            return new Reply.Refused<>(new StoreError.AccessRefused(AccessProblem.LOCKED_OUT));
        }
        Optional<Access.User> user = access.user(attempt.name);
        if (!Passwords.matches(
                        attempt.password,
                        user.filter(Access.User::hasPassword)
                                .map(Access.User::hash)
                                .orElse(""))
                || user.isEmpty()) {
            failures.failed(attempt.name, client);
            return new Reply.Refused<>(new StoreError.AccessRefused(AccessProblem.LOGIN_FAILED));
        }
        failures.succeeded(attempt.name, client);
        // If the password changed meanwhile, the token refers to the old one and is invalid.
        return new Reply.Done<>(tokens.issue(access, user.get()), header);
    }

    CompletableFuture<Reply<Caller>> identify(String token) {
        Access access = machine.access();
        return switch (read(token, access)) {
            case Tokens.Reading.Valid(Caller caller) -> CompletableFuture.completedFuture(reader.done(caller));
            case Tokens.Reading.Ended() -> refused(new StoreError.AccessRefused(AccessProblem.INVALID_TOKEN));
            // This node may not have applied the token, or the change of access control, yet.
            case Tokens.Reading.Unknown() -> reader.linearizable(true, view -> identify(token, view));
        };
    }

    private Tokens.Reading read(String token, Access access) {
        return ApiTokens.isSpelledLikeOne(token) ? apiTokens.read(token, access) : tokens.read(token, access);
    }

    private Reply<Caller> identify(String token, View view) {
        if (!view.access().enabled()) {
            return new Reply.Done<>(Caller.ANONYMOUS, Reader.header(view));
        }
        return read(token, view.access()) instanceof Tokens.Reading.Valid(Caller caller)
                ? new Reply.Done<>(caller, Reader.header(view))
                : new Reply.Refused<>(new StoreError.AccessRefused(AccessProblem.INVALID_TOKEN));
    }

    private static <T> CompletableFuture<Reply<T>> refused(StoreError error) {
        return CompletableFuture.completedFuture(new Reply.Refused<>(error));
    }

    @Override
    public void close() {
        passwords.close();
    }
}

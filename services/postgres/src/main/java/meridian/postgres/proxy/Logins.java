package meridian.postgres.proxy;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.access.AccessProblem;
import meridian.access.AuditEntry;
import meridian.access.Authorizer;
import meridian.access.Caller;
import meridian.cluster.ResourceType;
import meridian.component.NodeContext;
import meridian.postgres.server.Login;
import meridian.server.PortConfig;

/** Authenticates clients as Meridian's users. Their password hashes do not suit SCRAM, so the password is sent as it is, within TLS. */
record Logins(NodeContext node, PortConfig port) {
    private static final int TIMEOUT_SECONDS = 8;

    /** The application name of the workers of pipelines and queries. They read views and fire triggers, which a database's admin defines. */
    private static final String WORKER = "meridian-flow";

    /** A port without TLS is on loopback, or the operator has allowed it. */
    private Caller withoutPassword(Handshake.Hello hello) {
        boolean open = !node.access().state().enabled();
        return hello.client()
                .certificateName()
                .filter(name -> open || name.equals(hello.user()))
                .<Caller>map(Caller.Certified::new)
                .orElse(
                        hello.address().isLoopbackAddress() || port.tls().isEmpty()
                                ? Caller.ANONYMOUS
                                : Caller.UNAUTHENTICATED);
    }

    boolean needsPassword(Handshake.Hello hello) {
        Authorizer user = node.access().authorizer(withoutPassword(hello));
        return node.access().state().enabled()
                ? user.login().isPresent()
                : isRoot(hello) && user.owner().isPresent();
    }

    private static boolean isRoot(Handshake.Hello hello) {
        return hello.user().equals(Login.ROOT.role());
    }

    /** Checks a client's credentials, and returns its identity. It blocks. */
    Caller authenticate(Handshake.Hello hello, Optional<String> password) {
        SqlState.INVALID_AUTHORIZATION.unless(!hello.user().isEmpty(), "no user name specified in startup packet");
        CompletableFuture<Optional<Caller>> login = password.map(secret -> node.access()
                        .login(hello.user(), secret, hello.address().getHostAddress())
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
        Caller caller = login.exceptionally(_ -> Optional.empty())
                .join()
                .filter(found -> !found.equals(Caller.ANONYMOUS))
                .orElseGet(() -> withoutPassword(hello));
        if (node.access().authorizer(caller).login().isPresent()) {
            SqlState.CANNOT_CONNECT_NOW.unless(
                    !login.isCompletedExceptionally(),
                    "this node cannot check the password now, because it is busy or cannot reach the cluster's"
                            + " majority: try again, or use a token");
            throw audited(
                    hello,
                    password.isPresent()
                            ? SqlState.INVALID_PASSWORD.because("password authentication failed for user \""
                                    + hello.user() + "\": log in as a user of Meridian")
                            : SqlState.INVALID_AUTHORIZATION.because(
                                    "clients on other machines have to log in: turn access control on"));
        }
        if (isRoot(hello)
                && node.access().authorizer(caller).owner().equals(Optional.of(AccessProblem.OWNER_REQUIRED))) {
            throw audited(
                    hello,
                    SqlState.INVALID_PASSWORD.because("connect as \"" + Login.OPEN.role()
                            + "\": the password of the superuser \"root\" is " + AccessProblem.OWNERS_SECRET));
        }
        return caller;
    }

    /** Returns a caller's login for a database, by the users and roles that this node has applied. */
    Login current(Handshake.Hello hello, Caller caller, String database) {
        Authorizer user = node.access().authorizer(caller);
        if (user.isOpen()) {
            return isRoot(hello) && user.owner().isEmpty() ? Login.ROOT : Login.OPEN;
        }
        return Login.of(hello.user(), user, database);
    }

    Login authorize(Handshake.Hello hello, Caller caller, String database) {
        if (current(hello, caller, database).rights() == Login.Rights.NONE) {
            // It may have been granted a moment ago.
            node.access().catchUp().join();
        }
        Login login = current(hello, caller, database);
        if (login.rights() == Login.Rights.NONE) {
            throw audited(
                    hello,
                    SqlState.INSUFFICIENT_PRIVILEGE.because("permission denied for database \"" + database + "\""));
        }
        node.residencies().strictRefusal(ResourceType.DATABASE.id(database)).ifPresent(reason -> {
            throw SqlState.INVALID_AUTHORIZATION.because(reason);
        });
        SqlState.INVALID_AUTHORIZATION.unless(
                login.hasValidName(), "this user's name is too long for a PostgreSQL role, or reserved");
        SqlState.INVALID_AUTHORIZATION.unless(
                login.rights() != Login.Rights.SUPERUSER
                        || !WORKER.equals(hello.parameters().get("application_name")),
                "pipelines and queries must not connect as a superuser: give the connection a user with a grant on the database");
        return login;
    }

    private SqlState.Raised audited(Handshake.Hello hello, SqlState.Raised error) {
        node.audit()
                .record(new AuditEntry(
                        hello.user(),
                        hello.address().getHostAddress(),
                        "Postgres/connect",
                        hello.database(),
                        AuditEntry.Outcome.REFUSED,
                        String.valueOf(error.getMessage())));
        return error;
    }
}

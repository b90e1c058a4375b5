package meridian.postgres;

import io.netty.channel.group.ChannelGroup;
import java.time.Duration;
import java.util.Objects;
import meridian.base.Poll;
import meridian.postgres.proxy.Backends;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Login;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Roles;
import meridian.postgres.server.SqlSession;
import org.jspecify.annotations.Nullable;

/** The connections that a replica's server may have at the moment. */
final class Admission {
    private static final Duration ROLE_TIMEOUT = Duration.ofSeconds(2);

    private final DataDirectory data;
    private final SqlSession sql;
    private long primaryEpoch;
    private @Nullable ChannelGroup clients;
    private @Nullable ChannelGroup standbys;

    Admission(DataDirectory data) {
        this.data = data;
        this.sql = data.session("postgres", ROLE_TIMEOUT);
    }

    synchronized void servePrimary(long epoch, boolean withClients) {
        primaryEpoch = epoch;
        standbys = keptIf(true, standbys);
        clients = keptIf(withClients, clients);
    }

    synchronized void serveStandby(boolean withClients) {
        clients = keptIf(withClients, clients);
    }

    synchronized void closeClients() {
        clients = keptIf(false, clients);
    }

    synchronized void close() {
        primaryEpoch = 0;
        standbys = keptIf(false, standbys);
        closeClients();
        sql.close();
    }

    private static @Nullable ChannelGroup keptIf(boolean wanted, @Nullable ChannelGroup group) {
        if (group != null && !wanted) {
            group.close();
        }
        return wanted ? Objects.requireNonNullElseGet(group, Backends::newGroup) : null;
    }

    synchronized boolean isPrimaryOf(long epoch) {
        return primaryEpoch == epoch;
    }

    /** Waits until the role has the user's rights: no fewer, and no more. */
    Backends.Backend admit(Backends.Request request) {
        ChannelGroup group = groupFor(request);
        if (group == null) {
            throw new PostgresException("its server is starting, stopping, lagging or cut off");
        }
        Login login = request.login();
        if (login != null && !Poll.until(ROLE_TIMEOUT, () -> new Roles(sql, data.password()).has(login))) {
            throw new PostgresException("its server has not applied the user's rights yet");
        }
        if (login != null && login.rights() == Login.Rights.READ && isPrimaryOf(request.epoch())) {
            new Roles(sql, data.password()).restrictNewDatabases();
        }
        return new Backends.Backend(data.socket(), group);
    }

    boolean hasDatabase(String name) {
        return sql.holds("EXISTS (SELECT FROM pg_database WHERE datname::text = " + SqlSession.literal(name) + ")");
    }

    private synchronized @Nullable ChannelGroup groupFor(Backends.Request request) {
        return switch (request.purpose()) {
            case READ_ONLY, CANCEL -> clients;
            case POOL -> null;
            case READ_WRITE -> isPrimaryOf(request.epoch()) ? clients : null;
            case REPLICATION -> isPrimaryOf(request.epoch()) ? standbys : null;
        };
    }
}

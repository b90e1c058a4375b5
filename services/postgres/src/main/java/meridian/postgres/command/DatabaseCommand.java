package meridian.postgres.command;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.api.Api;
import meridian.base.Address;
import meridian.base.Poll;
import meridian.command.ClusterConnection;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.command.RemoteCommand;
import meridian.command.Waiting;
import meridian.postgres.SqlApi;
import meridian.postgres.server.Login;
import picocli.CommandLine.Parameters;

/** A command for one database. */
abstract class DatabaseCommand extends RemoteCommand {
    static final Duration RESTART_TIMEOUT = Duration.ofMinutes(2);
    static final Duration COPY_TIMEOUT = Duration.ofHours(12);

    @Parameters(index = "0", paramLabel = "NAME", description = "The database.")
    String name = "";

    /** The cluster carries on if the command gives up, or is interrupted. */
    SqlApi.Status await(ClusterConnection cluster, String database, Duration timeout, Predicate<SqlApi.Status> done) {
        boolean reached =
                Poll.until(timeout, () -> done.test(Waiting.poll(() -> SqlApi.STATUS.send(cluster, database), screen)));
        SqlApi.Status status = SqlApi.STATUS.send(cluster, database);
        if (!reached) {
            throw new Failure("Timed out. Database \"" + database + "\" is " + StatusText.state(status) + ".");
        }
        return status;
    }

    static boolean commits(SqlApi.Status status) {
        return status.state() != SqlApi.State.CREATING && status.state() != SqlApi.State.UNAVAILABLE;
    }

    static String url(ClusterConnection cluster, Remote remote, String database) {
        SqlApi.Endpoint endpoint = endpoint(cluster);
        String user = URLEncoder.encode(user(cluster, remote).orElse(Login.OPEN.role()), StandardCharsets.UTF_8)
                .replace("+", "%20");
        return "postgresql://" + user + "@" + new Address(endpoint.host(), endpoint.port()) + "/" + database
                + (endpoint.tls() ? "?sslmode=verify-full" : "");
    }

    /** Returns the user whom the options, a login, a token or a certificate name; empty if there is none. */
    static Optional<String> user(ClusterConnection cluster, Remote remote) {
        boolean hasCertificate = remote.tls().map(Remote.ClientTls::certificate).isPresent();
        if (remote.user().isPresent() || (remote.apiToken().isEmpty() && !hasCertificate)) {
            return remote.user();
        }
        return Optional.of(Api.CURRENT_USER.send(cluster)).filter(user -> !user.isEmpty());
    }

    /** Another server on the port must not get the user's password. */
    static SqlApi.Endpoint endpoint(ClusterConnection cluster) {
        SqlApi.Endpoint endpoint = SqlApi.ENDPOINT.send(cluster);
        if (!endpoint.error().isEmpty()) {
            throw new Failure("The node cannot serve the database. " + endpoint.error());
        }
        return endpoint;
    }
}

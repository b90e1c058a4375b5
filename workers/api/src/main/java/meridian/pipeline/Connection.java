package meridian.pipeline;

import java.io.Serializable;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/**
 * A database or an HTTP API.
 *
 * @param secret the user's password, or the value of the header; may be empty
 * @param header the HTTP header that carries the secret
 */
public record Connection(URI url, String secret, String header) implements Serializable {
    private static final Map<String, Integer> DATABASE_PORTS =
            Map.of("postgres", 5432, "postgresql", 5432, "mysql", 3306, "mariadb", 3306);

    public Connection {
        String scheme = String.valueOf(url.getScheme());
        boolean isDatabase = DATABASE_PORTS.containsKey(scheme);
        Syntax.require(
                url.getHost() != null
                        && (isDatabase
                                ? url.getUserInfo() != null && url.getPath().length() > 1
                                : scheme.matches("https?") && url.getUserInfo() == null),
                "Expected postgres://USER@HOST/DATABASE, the same with mysql or mariadb, or an http or https URL.");
        Syntax.require(
                !String.valueOf(url.getUserInfo()).contains(":")
                        && !String.valueOf(url.getQuery()).contains("password="),
                "The URL must not contain a password.");
        Syntax.require(
                header.matches("[\\w-]*") && secret.matches("\\P{Cc}*"),
                "The header or the secret contains invalid characters.");
    }

    public boolean isDatabase() {
        return DATABASE_PORTS.containsKey(url.getScheme());
    }

    public boolean isPostgres() {
        return url.getScheme().startsWith("postgres");
    }

    public int port() {
        return url.getPort() < 0 ? DATABASE_PORTS.getOrDefault(url.getScheme(), 0) : url.getPort();
    }

    public String database() {
        return url.getPath().substring(1);
    }

    /** Returns the name that its database has if it is one of the cluster's own. A suffix after a dot selects the pooler or another database of that server. */
    public Optional<String> postgresDatabase() {
        return isPostgres() ? Optional.of(database().split("\\.", 2)[0]) : Optional.empty();
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return url.toString();
    }
}

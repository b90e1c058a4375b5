package meridian.pipeline;

import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An open connection to PostgreSQL, MySQL or MariaDB, in UTC. */
public record Database(Connection connection, java.sql.Connection jdbc) implements AutoCloseable {
    private static final Map<String, String> POSTGRES = Map.of(
            "connectTimeout",
            "10",
            "socketTimeout",
            "600",
            "stringtype",
            "unspecified",
            "prepareThreshold",
            "0",
            "ApplicationName",
            "meridian-flow",
            // The name is then in the startup message, where Meridian's own port looks for it.
            "assumeMinServerVersion",
            "9.4");
    private static final Map<String, String> MYSQL = Map.of(
            "connectTimeout",
            "10000",
            "socketTimeout",
            "600000",
            "allowLocalInfile",
            "false",
            "useCursorFetch",
            "true",
            "tinyInt1isBit",
            "false",
            "sessionVariables",
            "time_zone='+00:00'");

    public static Database open(Connection connection) throws SQLException {
        Properties properties = new Properties();
        properties.putAll(connection.isPostgres() ? POSTGRES : MYSQL);
        if (connection.url().getScheme().equals("mariadb")) {
            // Since version 4 the driver requires TLS by default, which would break the connections of 1.0.0.
            properties.put("sslMode", "disable");
        }
        properties.putAll(options(connection));
        properties.put("user", connection.url().getUserInfo());
        properties.put("password", connection.secret());
        loadDriver(connection);
        return new Database(
                connection,
                DriverManager.getConnection(
                        "jdbc:%s://%s:%d%s"
                                .formatted(
                                        connection.isPostgres()
                                                ? "postgresql"
                                                : connection.url().getScheme(),
                                        connection.url().getHost(),
                                        connection.port(),
                                        connection.url().getRawPath()),
                        properties));
    }

    /** The JVM looks for drivers only once, and so misses those of later jobs in a task manager. */
    private static void loadDriver(Connection connection) {
        ServiceLoader.load(Driver.class, Database.class.getClassLoader()).stream()
                .filter(driver ->
                        driver.type().getName().contains(connection.url().getScheme()))
                .forEach(ServiceLoader.Provider::get);
    }

    /** The driver's properties in the URL. */
    public static Map<String, String> options(Connection connection) {
        return Stream.ofNullable(connection.url().getQuery())
                .flatMap(query -> Stream.of(query.split("&")))
                .map(option -> option.split("=", 2))
                .collect(Collectors.toMap(option -> option[0], option -> option[option.length - 1]));
    }

    /** With the default schema, if it has none. */
    public static String qualified(Connection connection, String table) {
        return table.contains(".") ? table : (connection.isPostgres() ? "public" : connection.database()) + "." + table;
    }

    public String table(String name) {
        return Stream.of(qualified(connection, name).split("\\."))
                .map(this::quote)
                .collect(Collectors.joining("."));
    }

    public String quote(String name) {
        String quote = connection.isPostgres() ? "\"" : "`";
        return quote + name.replace(quote, quote + quote) + quote;
    }

    /** @param format of each column, whose quoted name is the argument */
    public String join(Collection<String> columns, String format, String separator) {
        return columns.stream().map(column -> format.formatted(quote(column))).collect(Collectors.joining(separator));
    }

    /** Returns the first column of the result, if there is one. */
    public List<String> execute(String sql, String... parameters) throws SQLException {
        try (PreparedStatement statement = jdbc.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setString(i + 1, parameters[i]);
            }
            List<String> values = new ArrayList<>();
            for (ResultSet rows = statement.execute() ? statement.getResultSet() : null;
                    rows != null && rows.next(); ) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    @Override
    public void close() throws SQLException {
        jdbc.close();
    }
}

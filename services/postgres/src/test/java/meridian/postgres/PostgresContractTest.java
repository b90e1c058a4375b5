package meridian.postgres;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import meridian.component.Component;
import meridian.files.FilesComponent;
import meridian.terminal.ClusterCommands;
import meridian.terminal.ComponentContract;
import org.junit.jupiter.api.Tag;

@Tag("process")
class PostgresContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new PostgresComponent();
    }

    /** Backups need the archive of the WAL. */
    @Override
    protected List<Component<?>> dependencies() {
        return List.of(new FilesComponent());
    }

    @Override
    protected void prepare(ClusterCommands commands) {
        Databases.assumeInstalled();
        commands.done("sql create shop");
        createTable();
    }

    private void createTable() {
        Databases.query(
                cluster().port(0, "postgres"),
                "shop",
                "any",
                "CREATE TABLE t (k text PRIMARY KEY, v text); ALTER TABLE t ALTER v SET STORAGE EXTERNAL");
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        Connection connection = Databases.connect(port, "shop", "anna", token.orElse(""));
        return new Client() {
            @Override
            public void write(String key, String value) {
                Databases.query(
                        connection,
                        "INSERT INTO t VALUES ('%s', '%s') ON CONFLICT (k) DO UPDATE SET v = excluded.v"
                                .formatted(key, value));
            }

            @Override
            public Optional<String> read(String key) {
                return Optional.of(Databases.query(connection, "SELECT v FROM t WHERE k = '" + key + "'"));
            }

            @Override
            public void close() {
                try {
                    connection.close();
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("databases/shop", "databases: {shop: {}}"));
    }

    @Override
    protected void prepareRestricted() {
        createTable();
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite shop --on database");
    }

    @Override
    protected String revocationError() {
        return "permission denied|terminating connection|I/O error";
    }

    @Override
    protected byte[] oversizedRequest() {
        return new byte[] {0x7f, -1, -1, -1, 0, 3, 0, 0};
    }
}

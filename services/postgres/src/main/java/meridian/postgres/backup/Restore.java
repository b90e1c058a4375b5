package meridian.postgres.backup;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Bytes;
import meridian.postgres.catalog.Database;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Parameters;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Roles;
import meridian.postgres.server.SqlSession;
import meridian.postgres.server.Timelines;

/** Creates a data directory from a base backup and the WAL archive of another database. */
public record Restore(Database database, Database.Origin origin, DataDirectory data, Archive archive) {
    /** The server inherits the node's pipes: it names a file, and gets the size and the content. An exit code above 125 aborts the recovery. */
    private static final String RESTORE_COMMAND =
            "echo %f; read size || exit 126; [ $size != 0 ] || exit 1; head -c $size | gunzip >%p || exit 126";

    /** Otherwise the server would stay up. */
    private static final String END_COMMAND = "kill -s TERM $(head -n 1 postmaster.pid)";

    private static final String PREPARED_MAX = "max_prepared_transactions";

    public void run() {
        data.shell()
                .pipe(this::sendBackup, "rm -rf $PGDATA; mkdir $PGDATA; tar -xzC $PGDATA; : >$PGDATA/recovery.signal");
        long timeline = archive.list(Archive.HISTORY).stream()
                .mapToLong(Timelines::of)
                .filter(each -> each <= origin.timeline())
                .max()
                .orElse(0);
        Map<String, String> own = Parameters.of(database);
        // The backup and its WAL may have prepared transactions, although the database no longer allows as many.
        String preparedMax = DataDirectory.higher(data.control(), own).get(PREPARED_MAX);
        if (preparedMax != null) {
            own.put(PREPARED_MAX, preparedMax);
        }
        Map<String, String> parameters = new TreeMap<>(own);
        parameters.putAll(origin.target());
        parameters.putAll(Map.of(
                "hot_standby",
                "off",
                "restore_command",
                RESTORE_COMMAND,
                "recovery_end_command",
                END_COMMAND,
                "archive_mode",
                "off",
                "recovery_target_action",
                "promote",
                "recovery_target_inclusive",
                "off",
                "recovery_target_timeline",
                timeline > Timelines.of(origin.backup().firstSegment()) ? Long.toString(timeline) : "current"));
        // A subscription would take the changes that are meant for the source.
        parameters.put("max_logical_replication_workers", "0");
        data.configure(parameters);
        data.shell().pipe(this::sendWal, "exec postgres");
        data.configure(own);
        List<String> statements = new ArrayList<>(List.of(Roles.setAgentPassword(database.password())));
        if (!origin.name().equals(database.name())) {
            // ALTER DATABASE refuses a database with prepared transactions, which the copy must keep.
            statements.add("UPDATE pg_catalog.pg_database SET datname = " + SqlSession.literal(database.name())
                    + " WHERE datname = " + SqlSession.literal(origin.name()));
        }
        // They would take the changes that are meant for the source.
        statements.add("UPDATE pg_catalog.pg_subscription SET subenabled = false");
        data.runSingleUser(statements);
    }

    private boolean sendBackup(Process tar) throws IOException {
        try (OutputStream input = tar.getOutputStream()) {
            for (int part = 0; part < origin.backup().parts(); part++) {
                String name = Archive.part(origin.backup().id(), part);
                input.write(archive.get(name).orElseThrow(() -> new PostgresException("the archive lacks " + name)));
            }
        }
        return true;
    }

    private boolean sendWal(Process server) throws IOException {
        BufferedReader requests = server.inputReader(StandardCharsets.US_ASCII);
        OutputStream responses = server.getOutputStream();
        for (String file = requests.readLine(); file != null; file = requests.readLine()) {
            // The source's later timelines must not raise the new one beyond its epoch.
            byte[] content = (Timelines.of(file) <= origin.timeline()
                            ? archive.get(Archive.nameOf(file))
                            : Optional.<byte[]>empty())
                    .orElse(new byte[0]);
            responses.write(Bytes.utf8(content.length + "\n").array());
            responses.write(content);
            responses.flush();
        }
        return true;
    }
}

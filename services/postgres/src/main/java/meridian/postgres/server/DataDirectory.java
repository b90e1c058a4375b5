package meridian.postgres.server;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.cluster.Rpc;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;
import meridian.postgres.catalog.PostgresConfig;
import meridian.postgres.failover.Replica;
import meridian.server.Refusal;
import meridian.server.sandbox.Sandboxes;
import org.jspecify.annotations.Nullable;

/**
 * A replica's files: {@code ID/} for PostgreSQL, and beside it {@code ID.json}, without which the data counts as lost.
 * The server must be stopped for each method that changes the data.
 */
public final class DataDirectory implements AutoCloseable {
    /** The connection string of a replica's own server. The password is in a file, since users of PL/Perl can read the environment. */
    public static final String LOCAL =
            "host=" + Shell.HOME + " passfile=" + Shell.HOME + "/passfile dbname=postgres user=" + Roles.AGENT;

    /** The node relays this socket to the primary. */
    static final String UPSTREAM = LOCAL + " port=1";

    static final String SINGLE_USER =
            "postgres --single -j -c exit_on_error=on -c synchronous_commit=local -c default_transaction_read_only=off -c statement_timeout=0";

    /**
     * PostgreSQL takes a lock file for valid if any process or thread of its user has the id in it, which is likely after a reboot. A
     * server that still runs has the data directory as its working directory.
     */
    private static final String REMOVE_STALE_LOCKS = """
            for lock in $PGDATA/postmaster.pid $HOME/.s.PGSQL.5432.lock; do
              [ ! -f $lock ] || [ "/proc/$(head -n 1 $lock | tr -cd 0-9)/cwd" -ef $PGDATA ] || rm -f $lock
            done""";

    private static final Rpc.Codec<Identity> JSON = Rpc.Codec.json(Identity.class);

    static final String INITDB =
            "initdb --username $PGUSER --auth reject --encoding UTF8 --locale C.UTF-8 --data-checksums --no-sync";

    /** Leaves room for the socket's name within the kernel's limit. */
    private static final int SOCKET_FOLDER_BYTES_MAX = 90;

    private final Path folder;
    private final Optional<Process> shortcut;
    private final Path socketFolder;
    private final Password password;
    private final Environment machine;
    private final Shell shell;
    private final boolean tracksStatements;
    private final Timelines timelines;
    private final FlushedPosition flushed;
    private volatile Optional<Identity> identity;

    /**
     * @param joined the last epoch in which its WAL was a prefix of the primary's, or the primary's itself; 0 for a new database
     * @param checksum of the other fields; null if version 1.0 has written it
     */
    public record Identity(
            Replica replica, long joined, @Nullable Long checksum) {
        public static Identity of(Replica replica, long joined) {
            CRC32C crc = new CRC32C();
            crc.update(
                    Bytes.utf8(String.join(" ", replica.node(), replica.region(), replica.id(), Long.toString(joined)))
                            .array());
            return new Identity(replica, joined, crc.getValue());
        }
    }

    public DataDirectory(
            Path folder,
            Password password,
            Installation installation,
            PostgresConfig config,
            Environment machine,
            Sandboxes sandboxes) {
        this.folder = folder.toAbsolutePath();
        this.machine = machine;
        this.password = password;
        this.tracksStatements = installation.hasLibrary(Parameters.STATEMENTS, machine.disk());
        this.shell = new Shell(installation, this.folder, config, sandboxes);
        this.timelines = new Timelines(walFolder(), machine.disk(), shell);
        Disk disk = machine.disk();
        disk.createPrivateFolder(folder);
        shell.grant(folder);
        // Kubernetes gives a pod's fsGroup access to all files. PostgreSQL and libpq refuse these two then.
        shell.pipeUnconfined(
                process -> write(process, "*:*:*:*:" + password.text() + "\n"),
                "cat >$HOME/passfile; chmod 600 $HOME/passfile; [ ! -d $PGDATA ] || chmod go= $PGDATA");
        this.flushed = new FlushedPosition(Path.of(folder + ".flushed"), disk);
        this.identity = hasIdentityFile() ? decode(disk.read(identityFile(folder))) : Optional.empty();
        this.shortcut = Optional.of(this.folder)
                .filter(path -> Bytes.utf8(path.toString()).length() > SOCKET_FOLDER_BYTES_MAX)
                .map(DataDirectory::enter);
        this.socketFolder = shortcut.map(process -> Path.of("/proc/" + process.pid() + "/cwd"))
                .orElse(this.folder);
    }

    /** Returns whether there is data that no change has left unusable. Its {@link #identity} is then empty only if that file is damaged. */
    public boolean hasIdentityFile() {
        return machine.disk().exists(identityFile(folder)) && machine.disk().exists(folder.resolve("data"));
    }

    private static Optional<Identity> decode(byte[] content) {
        try {
            Identity stored = JSON.decode().apply(content);
            boolean intact = stored.checksum == null || stored.equals(Identity.of(stored.replica, stored.joined));
            return intact ? Optional.of(stored) : Optional.empty();
        } catch (RuntimeException _) {
            return Optional.empty();
        }
    }

    /** An idle process, whose working directory has a short name in /proc. It exits with the node. */
    private static Process enter(Path folder) {
        try {
            return new ProcessBuilder("setsid", "cat")
                    .directory(folder.toFile())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path identityFile(Path folder) {
        return Path.of(folder + ".json");
    }

    /** With the files beside it. */
    public static void delete(Path folder, Disk disk) {
        if (disk.exists(folder)) {
            Shell.asNode("rm -f \"$1\".* && sync \"$1/..\" && rm -rf \"$1\"", folder.toString());
        }
    }

    public Path folder() {
        return folder;
    }

    public FlushedPosition flushed() {
        return flushed;
    }

    public Shell shell() {
        return shell;
    }

    public Timelines timelines() {
        return timelines;
    }

    public Path walFolder() {
        return folder.resolve("data/pg_wal");
    }

    Path logFile() {
        return Path.of(folder + ".log");
    }

    public SocketAddress socket() {
        return UnixDomainSocketAddress.of(socketFolder.resolve(".s.PGSQL.5432"));
    }

    public Path upstreamSocket() {
        return socketFolder.resolve(".s.PGSQL.1");
    }

    public SqlSession session(String database, Duration timeout) {
        return new SqlSession(socket(), password, Map.of("database", database), timeout);
    }

    SqlSession replicationSession(Duration timeout) {
        return new SqlSession(socket(), password, Map.of("database", "postgres", "replication", "true"), timeout);
    }

    public SqlSession primarySession(Duration timeout) {
        return new SqlSession(
                UnixDomainSocketAddress.of(upstreamSocket()), password, Map.of("database", "postgres"), timeout);
    }

    public Password password() {
        return password;
    }

    public Optional<Identity> identity() {
        return identity;
    }

    public void identify(Identity next) {
        machine.disk().replace(identityFile(folder), JSON.encode().apply(next));
        identity = Optional.of(next);
    }

    /** Before a change that leaves the data unusable if it is interrupted. */
    void invalidate() {
        identity = Optional.empty();
        machine.disk().delete(identityFile(folder));
        flushed.forget();
        machine.disk().forceFolder(folder.resolveSibling(""));
    }

    public void initialize(Database database) {
        invalidate();
        shell.run("rm -rf $PGDATA; exec " + INITDB);
        if (!database.spec().parameters().isEmpty()) {
            String objection = objectionTo(Parameters.of(database));
            Refusal.unless(objection.isEmpty(), REFUSED, Parameters.REJECTED + objection);
        }
        configure(Parameters.of(database));
        // One script, since each sandbox takes a moment to start. The password is on standard input, which others
        // cannot read.
        shell.pipe(
                process -> write(process, script(Roles.setup(database, tracksStatements))),
                "single() { " + SINGLE_USER + " -c fsync=off $1 >/dev/null; }\n" + """
                single postgres
                printf %s "$1" | single template0
                printf %s "$1$2" | single template1
                exec initdb --sync-only""",
                script(Roles.SETUP_TEMPLATE),
                script(Roles.setupFirstDatabase(database.name())));
    }

    /** Runs statements in single-user mode. That appends to the timeline, and records the parameters that standbys need. */
    public void runSingleUser(List<String> statements) {
        shell.pipe(process -> write(process, script(statements)), "exec " + SINGLE_USER + " postgres >/dev/null");
    }

    static String script(List<String> statements) {
        return statements.stream().map(each -> each + ";\n\n").collect(Collectors.joining());
    }

    private static boolean write(Process process, String input) throws IOException {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(StandardCharsets.UTF_8));
        }
        return true;
    }

    /** The old data is kept until the copy is complete. */
    public void cloneFromPrimary() {
        try {
            shell.run(
                    "rm -rf $HOME/clone; exec pg_basebackup --dbname \"$1\" --pgdata $HOME/clone --checkpoint fast --no-manifest",
                    UPSTREAM);
            invalidate();
            shell.runUnconfined("rm -rf $PGDATA; mv $HOME/clone $PGDATA; sync $HOME");
        } finally {
            shell.runUnconfined("rm -rf $HOME/clone");
        }
    }

    /** If {@code pg_rewind} finds nothing to do, the replica has not joined the epoch. */
    public void rewind(long epoch) {
        String rewind = "exec pg_rewind --source-server \"$1\" --target-pgdata $PGDATA --no-ensure-shutdown";
        shell.run(rewind + " --dry-run", UPSTREAM);
        Identity before = identity.orElseThrow();
        invalidate();
        shell.run(rewind, UPSTREAM);
        identify(has("backup_label") ? Identity.of(before.replica, epoch) : before);
    }

    private boolean has(String file) {
        return machine.disk().exists(folder.resolve("data").resolve(file));
    }

    /** Also undoes ALTER SYSTEM, which would change only one replica. */
    public void configure(Map<String, String> parameters) {
        shell.runUnconfined(
                """
                printf %s "$1" >$HOME/draft; mv $HOME/draft $PGDATA/postgresql.conf
                printf %s "$2" >$HOME/draft; mv $HOME/draft $PGDATA/pg_hba.conf
                : >$PGDATA/postgresql.auto.conf""",
                Parameters.format(tracksStatements ? Parameters.trackingStatements(parameters) : parameters),
                Parameters.HBA);
    }

    /**
     * Prepares a start as a standby. A crashed primary recovers as one too: otherwise it would append to its timeline, and
     * after damage to its WAL overwrite commits that the standbys have.
     *
     * @return the parameters that have to be higher than these until the primary has lowered them
     */
    Map<String, String> prepare(Map<String, String> parameters) {
        timelines.deleteTrailingPlaceholders();
        shell.runUnconfined(REMOVE_STALE_LOCKS + "; : >$PGDATA/standby.signal; sync $PGDATA");
        return higher(control(), parameters);
    }

    /** Lets the next start use lower values than the last one. Call it only for a primary that this process has just shut down. */
    public void lowerParameters(Map<String, String> parameters) {
        Map<String, String> control = control();
        if ("shut down".equals(control.get("Database cluster state"))
                && !higher(control, parameters).isEmpty()) {
            configure(parameters);
            runSingleUser(List.of());
        }
    }

    /** The contents of the control file, by label. */
    public Map<String, String> control() {
        return shell.runUnconfined("exec pg_controldata")
                .lines()
                .map(line -> line.split("( setting)?: +", 2))
                .filter(words -> words.length == 2)
                .collect(Collectors.toMap(words -> words[0], words -> words[1]));
    }

    /** The values in the control file that exceed these parameters. */
    public static Map<String, String> higher(Map<String, String> control, Map<String, String> parameters) {
        Map<String, String> higher = new TreeMap<>();
        Parameters.TRACKED.forEach((label, name) -> {
            String value = control.getOrDefault(label, "0");
            if (Integer.parseInt(value) > Integer.parseInt(parameters.getOrDefault(name, "0"))) {
                higher.put(name, value);
            }
        });
        return higher;
    }

    /** Returns why PostgreSQL would not start with these parameters; empty if it would. The server may be running. */
    public String check(Map<String, String> parameters) {
        Refusal.unless(identity.isPresent(), REFUSED, "the replica has no data yet");
        return objectionTo(parameters);
    }

    private String objectionTo(Map<String, String> parameters) {
        try {
            shell.run("""
                folder=$(mktemp -d -p $HOME); trap 'rm -r $folder' EXIT
                printf %s "$1" >$folder/postgresql.conf
                mkdir $folder/global; cp $PGDATA/PG_VERSION $folder; cp $PGDATA/global/pg_control $folder/global
                mebibytes=$(postgres -C shared_memory_size -D $folder)
                [ $mebibytes -le $2 ] || { echo "$mebibytes MiB of shared memory are more than half of the machine's" >&2; exit 1; }""", Parameters.format(parameters), Long.toString((Sandboxes.machineMemoryBytes() / 2) >> 20));
            return "";
        } catch (PostgresException e) {
            return String.valueOf(e.getMessage())
                    .replaceAll("(; configuration file .*)? \\(exit code \\d+\\)| in file \"\\S+\" line \\d+", "");
        }
    }

    @Override
    public void close() {
        shortcut.ifPresent(Process::destroy);
    }
}

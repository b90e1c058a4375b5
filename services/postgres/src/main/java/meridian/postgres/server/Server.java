package meridian.postgres.server;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Environment;
import meridian.base.Ticker;
import meridian.postgres.catalog.Database;
import meridian.server.Supervisor;
import meridian.server.sandbox.Sandbox;

/** One run of a PostgreSQL server, from its start as a standby to its exit. */
public final class Server implements Supervisor.Program {
    public static final Duration QUERY_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(3);
    private static final Duration KILL_TIMEOUT = Duration.ofSeconds(3);
    /** Besides those of connections. */
    private static final int OTHER_PROCESSES_MAX = 1000;

    private static final String PREFIX = "^\\S+ \\S+ \\S+ \\[\\d+] ";
    private static final Pattern FATAL =
            Pattern.compile(PREFIX + "(?:postmaster|startup|checkpointer|not initialized): (?:FATAL|PANIC): +(.*)");

    /** Results of how the node uses the server. */
    private static final Pattern ROUTINE = Pattern.compile(
            PREFIX + "(startup: LOG: +(waiting for WAL|invalid record length|unexpected pageaddr)|archiver: WARNING"
                    + "|[a-z ]+: " + Roles.AGENT + " (FATAL: +the database system is|DETAIL))");

    private final DataDirectory data;
    private final ServerLog log;
    private final SqlSession sql;

    private final Set<Event> events = ConcurrentHashMap.newKeySet();
    private final Set<Event> hints = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Process> process = new CompletableFuture<>();
    private final CompletableFuture<String> exit = new CompletableFuture<>();
    private final Supervisor supervisor;
    private final Ticker ticker;
    private long probedNanos;
    private final Map<String, String> initial;
    private Map<String, String> applied;
    private volatile String fatal = "";

    /** A server reports these events in its log. Once it accepts connections its users can forge any line, so a later one is only a hint. */
    public enum Event {
        ACCEPTS_CONNECTIONS("postmaster: LOG: +database system is ready to accept"),
        CONSISTENT("startup: LOG: +consistent recovery state reached"),
        REPLAYED_LOCAL_WAL("startup: LOG: +waiting for WAL to become available"),
        LACKS_WAL("walreceiver: FATAL: .* has already been removed"),
        STREAM_FAILED("walreceiver: FATAL: +could not receive data from WAL stream: ERROR"),
        /** A server logs this once at the end of its own WAL, and at each attempt if it has received the record. */
        INVALID_RECORD(
                "startup: LOG: +(incorrect|invalid|record with|unexpected|out-of-sequence|there is no contrecord)"),
        DAMAGED_FILE(
                ".*(page verification failed|checksum verification failed|invalid page in block|could not read block|could not open file|could not access status of transaction)");

        private final Pattern line;

        Event(String line) {
            this.line = Pattern.compile(PREFIX + line);
        }
    }

    public Server(DataDirectory data, ServerLog log, Map<String, String> parameters, Environment machine) {
        this.data = data;
        this.log = log;
        this.ticker = machine.ticker();
        this.probedNanos = ticker.nanos();
        this.sql = data.session("postgres", QUERY_TIMEOUT);

        this.applied = new TreeMap<>(parameters);
        applied.putAll(data.prepare(parameters));
        this.initial = Map.copyOf(applied);
        data.configure(applied);
        this.supervisor = Supervisor.start(
                new Supervisor.Settings("postgres", Long.MAX_VALUE, Duration.ofMinutes(1)),
                this,
                machine,
                data.shell().sandboxes());
    }

    @Override
    public List<String> command(Sandbox sandbox) {
        data.shell()
                .confine(sandbox)
                .tasks(Integer.parseInt(initial.getOrDefault("max_connections", "0")) + OTHER_PROCESSES_MAX);
        return List.of("exec postgres");
    }

    @Override
    public ProcessBuilder builder(List<String> command) {
        return data.shell().builder(command.getFirst()).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    /** The owner polls the server, since it decides what follows from a failure. */
    @Override
    public Supervisor.Instance awaitReady(Process started) {
        process.complete(started);
        return new Supervisor.Instance() {
            @Override
            public boolean poll() {
                return true;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean log(String line) {
        Stream.of(Event.values())
                .filter(event -> event.line.matcher(line).find())
                .forEach((has(Event.ACCEPTS_CONNECTIONS) ? hints : events)::add);
        FATAL.matcher(line).results().forEach(found -> fatal = found.group(1));
        if (!ROUTINE.matcher(line).find()) {
            log.write(line);
        }
        return false;
    }

    /** Not restarted here: it might have been promoted. */
    @Override
    public boolean failed(Supervisor.Exit cause) {
        // Once it has accepted connections, its last line may quote a client's statement.
        String ending = has(Event.ACCEPTS_CONNECTIONS)
                ? cause.message()
                : cause.describe().reveal();
        exit.complete(fatal.isEmpty() || cause.reason() == Supervisor.Exit.Reason.MEMORY_LIMIT ? ending : fatal);
        process.cancel(false);
        return false;
    }

    /** Why it has exited. */
    public Optional<String> failure() {
        return Optional.of(exit.getNow("")).filter(error -> !error.isEmpty());
    }

    /** Whether it was logged before any user could connect. */
    boolean has(Event event) {
        return events.contains(event);
    }

    /** Whether it was logged later, and since the last call. The caller has to verify it. */
    public boolean takeHint(Event event) {
        return hints.remove(event);
    }

    /** Whether the WAL has announced a higher value of a parameter than the server was started with. */
    boolean needsHigherParameters() {
        return !DataDirectory.higher(data.control(), initial).isEmpty();
    }

    /** Open connections go on working while the postmaster hangs, so this opens a new one now and then. A refusal is a response. */
    public boolean responds() {
        if (!has(Event.ACCEPTS_CONNECTIONS) || ticker.since(probedNanos).compareTo(PROBE_INTERVAL) < 0) {
            return true;
        }
        probedNanos = ticker.nanos();
        try (SqlSession probe = data.session("postgres", QUERY_TIMEOUT)) {
            return probe.holds("true");
        } catch (PostgresException _) {
            return ticker.since(probedNanos).compareTo(QUERY_TIMEOUT) < 0;
        }
    }

    /** The usable logical slots. A standby has only those that PostgreSQL 17 or newer has synchronized. */
    List<String> logicalSlots(Database database) {
        return sql.values(
                "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical' AND NOT temporary AND "
                        + (database.major() < 17
                                ? "NOT pg_is_in_recovery() AND wal_status <> 'lost'"
                                : "(synced OR NOT pg_is_in_recovery()) AND invalidation_reason IS NULL"));
    }

    SqlSession sql() {
        return sql;
    }

    DataDirectory data() {
        return data;
    }

    /** Ends the recovery. A server that accepts no connections yet is promoted by a signal. */
    void promote() {
        if (has(Event.ACCEPTS_CONNECTIONS)) {
            sql.rows("SELECT pg_promote(false)");
        } else {
            data.shell().runUnconfined(": >$PGDATA/promote");
            process.thenAccept(running -> signal(running, "USR1", Duration.ZERO));
        }
    }

    /** Reloads the configuration if it has changed. The server must accept connections. */
    void apply(Map<String, String> parameters) {
        if (!parameters.equals(applied)) {
            reload(parameters);
        }
    }

    void reload(Map<String, String> parameters) {
        data.configure(parameters);
        sql.rows("SELECT pg_reload_conf()");
        applied = parameters;
    }

    /** @param grace for a fast shutdown, in which a primary sends all its WAL to the standbys; an immediate one follows */
    public void stop(Duration grace) {
        sql.close();
        process.thenAccept(running -> {
                    supervisor.expectExit();
                    if (grace.isPositive()) {
                        signal(running, "INT", grace);
                    }
                    signal(running, "QUIT", KILL_TIMEOUT);
                    running.descendants().forEach(ProcessHandle::destroyForcibly);
                })
                .handle((_, _) -> true)
                .join();
        supervisor.close();
    }

    private static void signal(Process process, String signal, Duration timeout) {
        if (process.isAlive()) {
            Shell.asNode("kill -s $1 $2 || true", signal, Long.toString(process.pid()));
            Supervisor.awaitExit(process, timeout);
        }
    }
}

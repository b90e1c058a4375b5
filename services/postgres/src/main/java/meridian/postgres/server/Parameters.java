package meridian.postgres.server;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.postgres.catalog.Database;
import meridian.server.Refusal;

/** PostgreSQL's configuration. */
public final class Parameters {
    /** A standby needs at least its primary's value of these. By their names in the output of {@code pg_controldata}. */
    static final Map<String, String> TRACKED = Map.of(
            "max_connections",
            "max_connections",
            "max_worker_processes",
            "max_worker_processes",
            "max_wal_senders",
            "max_wal_senders",
            "max_prepared_xacts",
            "max_prepared_transactions",
            "max_locks_per_xact",
            "max_locks_per_transaction");

    /** There is no TCP port. Other children of the node may reach the socket, so it requires the database's {@link Password}. */
    static final String HBA = "local replication " + Roles.AGENT + " password\nlocal all all password\n";

    /** Until a primary has its quorum, commits wait for a standby that does not exist. */
    static final String NO_STANDBY = "none";

    static final String STATEMENTS = "pg_stat_statements";

    /** Precedes PostgreSQL's own message. */
    public static final String REJECTED = "PostgreSQL rejects the parameters: ";

    private static final int VALUE_LENGTH_MAX = 500;

    /** Some are the node's own, and some are reserved for it. */
    private static final int CONNECTIONS_MIN = 20;

    private static final Map<String, String> DEFAULTS = parse("""
            max_connections 100
            max_worker_processes 8
            max_wal_senders 32
            max_replication_slots 32
            max_prepared_transactions 0
            max_locks_per_transaction 64
            superuser_reserved_connections 8
            max_slot_wal_keep_size 4GB
            wal_keep_size 256MB
            temp_file_limit 4GB
            archive_timeout 5min
            hot_standby_feedback on
            timezone UTC
            default_text_search_config pg_catalog.english
            log_min_duration_statement 500ms
            log_parameter_max_length 0
            log_checkpoints off""");

    private static final Map<String, String> FIXED = parse("""
            listen_addresses\s
            unix_socket_directories HOME
            dynamic_shared_memory_type mmap
            wal_level logical
            archive_mode always
            synchronous_standby_names none
            restart_after_crash off
            wal_retrieve_retry_interval 200ms
            wal_receiver_status_interval 1s
            client_connection_check_interval 500ms
            lc_messages C
            log_line_prefix %m [%p] %b: %q%u\s""".replace("HOME", Shell.HOME));

    /** What else durability, failover and the supervision depend on. */
    private static final Pattern MANAGED = Pattern.compile(
            "(primary|recovery|unix_socket|synchronous|synchronized|promote|ssl|include|data_).*"
                    + "|archive_(?!timeout).*|.*_(file|command)|port|fsync|full_page_writes|hot_standby|sync_replication_slots|allow_alter_system"
                    + "|logging_collector|log_(destination|min_messages|error_verbosity)|wal_(receiver|sender)_.*|track_activities");

    /** None of these names a file, a library or a command, or lifts a limit that protects the disk. */
    private static final Pattern FOR_ADMINS = Pattern.compile(
            "(autovacuum|vacuum|enable|checkpoint|bgwriter|default|effective|cpu|parallel|max_parallel|max_standby|max_pred|log_min)(_.*)?"
                    + "|.*_(mem|cost|collapse_limit)|(statement|lock|deadlock|transaction|idle_session|idle_in_transaction_session)_timeout|(shared|temp|wal)_buffers"
                    + "|max_(connections|worker_processes|prepared_transactions|locks_per_transaction|wal_size)|log_(statement|parameter_max_length|checkpoints|lock_waits|temp_files)"
                    + "|jit|timezone|datestyle|search_path|wal_compression|track_io_timing");

    private Parameters() {}

    private static Map<String, String> parse(String lines) {
        return lines.lines()
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toUnmodifiableMap(words -> words[0], words -> words[1]));
    }

    /**
     * PostgreSQL checks the rest.
     *
     * @param denial why the caller may set only the parameters for admins
     */
    public static void requireAllowed(String name, String value, Optional<String> denial) {
        Refusal.unless(
                name.matches("[a-z_][a-z0-9_.]{0,99}")
                        && value.length() <= VALUE_LENGTH_MAX
                        && value.matches("\\P{Cc}*"),
                INVALID,
                "A parameter's name or value is malformed.");
        Refusal.unless(
                !FIXED.containsKey(name) && !MANAGED.matcher(name).matches(),
                INVALID,
                "Parameter " + name + " is managed by Meridian.");
        Refusal.unless(
                denial.isEmpty() || (FOR_ADMINS.matcher(name).matches() && !name.contains(".")),
                REFUSED,
                denial.orElse(""));
        Refusal.unless(
                !TRACKED.containsValue(name) || value.matches("|0|[1-9]\\d{0,5}"),
                INVALID,
                "Parameter " + name + " takes a whole number.");
        Refusal.unless(
                !name.equals("max_connections") || value.isEmpty() || Integer.parseInt(value) >= CONNECTIONS_MIN,
                INVALID,
                "max_connections is at least " + CONNECTIONS_MIN + ".");
    }

    /** For all replicas of a database; mutable. */
    public static Map<String, String> of(Database database) {
        Map<String, String> all = new TreeMap<>(DEFAULTS);
        all.putAll(database.spec().parameters());
        all.putAll(FIXED);
        all.put("cluster_name", database.name());
        if (database.major() >= 17) {
            all.put("allow_alter_system", "off");
        }
        return all;
    }

    /** Adds the library that records the time of each statement. It leaves out utility statements, which may have passwords. */
    static Map<String, String> trackingStatements(Map<String, String> parameters) {
        Map<String, String> all = new TreeMap<>(parameters);
        all.merge("shared_preload_libraries", STATEMENTS, (given, own) -> given + "," + own);
        all.putIfAbsent(STATEMENTS + ".track_utility", "off");
        return all;
    }

    static String format(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .map(each -> each.getKey() + " = '"
                        + each.getValue().replace("\\", "\\\\").replace("'", "''") + "'\n")
                .collect(Collectors.joining());
    }
}

package meridian.postgres.server;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Access;

/** Keeps a role for each user with rights on the database. A role's comment names the rights that it was given. */
public final class Roles {
    static final String AGENT = "meridian_agent";

    private static final String OWNER = "meridian_owner";
    private static final String DELETED = "meridian_deleted_";
    private static final String COMMENT = "Meridian user: ";
    private static final String READERS = "pg_read_all_data";
    private static final String WRITERS = "pg_write_all_data";

    /** For each database of a new server. By default every role can store data in large objects and in the WAL. */
    static final String RESTRICT_FUNCTIONS = """
            DO $$ DECLARE f regprocedure; BEGIN
              FOR f IN SELECT oid FROM pg_proc WHERE proname IN ('lo_creat', 'lo_create', 'lo_from_bytea', 'pg_logical_emit_message') LOOP
                EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC; GRANT ALL ON FUNCTION %1$s TO pg_write_all_data', f);
              END LOOP;
            END $$""";

    /** They override what users set. The node's own commits must not wait for the standbys that it has yet to set up. */
    private static final List<String> AGENT_SETTINGS = List.of(
            "search_path = pg_catalog",
            "role = none",
            "synchronous_commit = local",
            "default_transaction_read_only = off",
            "default_transaction_isolation = 'read committed'",
            "statement_timeout = 0",
            "lock_timeout = '2s'",
            "idle_session_timeout = 0",
            "idle_in_transaction_session_timeout = 0",
            "log_statement = none",
            "log_min_duration_statement = -1",
            "log_duration = off");

    private final SqlSession sql;

    public Roles(SqlSession sql) {
        this.sql = sql;
    }

    /** The statements that prepare a new server. */
    static List<String> setup(String database, int major) {
        String name = SqlSession.identifier(database);
        return Stream.concat(
                        Stream.concat(
                                        AGENT_SETTINGS.stream(),
                                        Stream.of("transaction_timeout = 0").filter(_ -> major >= 17))
                                .map(setting -> "ALTER ROLE " + AGENT + " SET " + setting),
                        Stream.of(
                                RESTRICT_FUNCTIONS,
                                "CREATE ROLE " + OWNER + " IN ROLE " + READERS + ", " + WRITERS
                                        + ", pg_signal_backend, pg_read_all_stats",
                                "CREATE DATABASE " + name + " OWNER " + OWNER + " TEMPLATE postgres STRATEGY file_copy",
                                "REVOKE TEMPORARY ON DATABASE postgres, " + name + " FROM PUBLIC",
                                "GRANT TEMPORARY ON DATABASE " + name + " TO " + WRITERS))
                .toList();
    }

    /** Whether the role has these rights on this server, which may be a standby. */
    public boolean has(Login login) {
        return sql.value("SELECT shobj_description(oid, 'pg_authid') FROM pg_roles WHERE rolname = "
                        + SqlSession.literal(login.role()))
                .equals(COMMENT + login.rights());
    }

    /** A role that is no longer needed loses its rights. It is not dropped, since it may own objects. That of a deleted user is renamed, so that a new user of the name inherits nothing. */
    public void reconcile(Access access, String database) {
        List<Login> logins = Login.all(access, database);
        Map<String, String> comments =
                sql.rows("SELECT rolname, shobj_description(oid, 'pg_authid') FROM pg_roles").stream()
                        .collect(Collectors.toMap(List::getFirst, List::getLast));
        Map<String, Login.Rights> wanted = new TreeMap<>();
        comments.entrySet().stream()
                .filter(each -> each.getValue().startsWith(COMMENT))
                .forEach(each -> wanted.put(each.getKey(), Login.Rights.NONE));
        logins.forEach(login -> wanted.put(login.role(), login.rights()));
        // Without this parameter, REPLICATION lets a role load any library into the server.
        boolean replication = sql.holds("current_setting('output_plugin_libraries', true) IS NOT NULL");
        wanted.forEach((role, rights) -> {
            if (!(COMMENT + rights).equals(comments.get(role))) {
                String name = SqlSession.identifier(role);
                sql.rows((comments.containsKey(role) ? "" : "CREATE ROLE " + name + ";")
                        + grant(name, rights, replication));
            }
            if (rights == Login.Rights.NONE
                    && access.user(role).isEmpty()
                    && !role.equals(Login.OPEN.role())
                    && !role.startsWith(DELETED)) {
                sql.rows("ALTER ROLE " + SqlSession.identifier(role) + " RENAME TO " + DELETED
                        + sql.value("SELECT oid FROM pg_roles WHERE rolname = " + SqlSession.literal(role)));
            }
        });
    }

    private static String grant(String role, Login.Rights rights, boolean replication) {
        String alter = "ALTER ROLE " + role;
        String granted =
                switch (rights) {
                    case NONE -> alter + " NOLOGIN";
                    case READ -> "GRANT " + READERS + " TO " + role;
                    case WRITE -> "GRANT " + WRITERS + " TO " + role;
                    case READ_WRITE -> "GRANT " + READERS + ", " + WRITERS + " TO " + role;
                    // All admins create their objects as the owner, so that each can alter them.
                    case ADMIN ->
                        "GRANT " + OWNER + " TO " + role + ";" + alter + " SET role = " + OWNER
                                + (replication
                                        ? ";" + alter + " REPLICATION; ALTER ROLE " + OWNER + " REPLICATION"
                                        : "");
                    case SUPERUSER -> alter + " SUPERUSER";
                };
        return String.join(
                ";",
                "SET LOCAL log_min_messages = error",
                alter + " LOGIN NOSUPERUSER NOREPLICATION NOCREATEROLE NOCREATEDB NOBYPASSRLS",
                alter + " RESET role",
                "REVOKE " + OWNER + ", " + READERS + ", " + WRITERS + " FROM " + role,
                granted,
                "COMMENT ON ROLE " + role + " IS " + SqlSession.literal(COMMENT + rights));
    }
}

package meridian.postgres.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Access;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;

/** Keeps a role for each user with rights on the database. A role's comment names the rights that it was given. */
public final class Roles {
    static final String AGENT = "meridian_agent";

    private static final String OWNER = "meridian_owner";
    private static final String DELETED = "meridian_deleted_";
    private static final String COMMENT = "Meridian user: ";

    /** Not {@code pg_read_all_data} and {@code pg_write_all_data}, which also cover the system catalogs or their views. */
    private static final String READERS = "meridian_reader";

    private static final String WRITERS = "meridian_writer";

    /**
     * By default every role can store data in large objects and in the WAL. A role with REPLICATION can name any library as the plugin of
     * a slot; the node checks that name in the replication protocol, but cannot check it in SQL.
     */
    private static final String RESTRICT_FUNCTIONS = """
            DO $$ DECLARE f regprocedure; BEGIN
              FOR f IN SELECT oid FROM pg_proc WHERE proname IN ('lo_creat', 'lo_create', 'lo_from_bytea', 'pg_logical_emit_message') LOOP
                EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC; GRANT ALL ON FUNCTION %1$s TO meridian_writer', f);
              END LOOP;
              FOR f IN SELECT oid FROM pg_proc WHERE proname ~ '^pg_(create|copy)_.*_replication_slot$' LOOP
                EXECUTE format('REVOKE ALL ON FUNCTION %s FROM PUBLIC', f);
              END LOOP;
            END $$""";

    /**
     * Gives the readers and writers access to each new schema and relation. Default privileges cannot do this, since they do not tell
     * tables from views: a write to a superuser's view has that superuser's rights, also on a catalog. The tables of an extension may
     * configure code that runs as a superuser. A view that is replaced keeps its privileges. As a member of an extension, the trigger is left out of dumps.
     */
    private static final String GRANT_NEW_OBJECTS = """
            CREATE FUNCTION pg_catalog.meridian_grant() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
            DECLARE created record; BEGIN
              FOR created IN SELECT object_type, object_identity, in_extension, relkind, rolsuper FROM pg_event_trigger_ddl_commands()
                  LEFT JOIN pg_class c ON classid = 'pg_class'::regclass AND c.oid = objid LEFT JOIN pg_roles r ON r.oid = relowner
                  WHERE command_tag ~ '^(CREATE|SELECT)' AND schema_name IS DISTINCT FROM 'pg_temp'
                    AND (relkind IS DISTINCT FROM 'v' OR relacl IS NULL) LOOP
                IF created.object_type = 'schema' THEN
                  EXECUTE format('GRANT USAGE ON SCHEMA %s TO meridian_reader, meridian_writer', created.object_identity);
                ELSIF created.relkind IN ('r', 'p', 'S', 'v', 'm', 'f') THEN
                  EXECUTE format('GRANT SELECT ON %s TO meridian_reader', created.object_identity);
                  IF NOT created.in_extension AND (created.relkind IN ('r', 'p', 'S') OR NOT created.rolsuper) THEN
                    EXECUTE format('GRANT %s ON %s TO meridian_writer',
                        CASE created.relkind WHEN 'S' THEN 'USAGE, UPDATE' ELSE 'INSERT, UPDATE, DELETE' END, created.object_identity);
                  END IF;
                END IF;
              END LOOP;
            END $$;
            CREATE EVENT TRIGGER meridian_grant ON ddl_command_end
              WHEN TAG IN ('CREATE SCHEMA', 'CREATE TABLE', 'CREATE TABLE AS', 'SELECT INTO', 'ALTER TABLE', 'CREATE SEQUENCE', 'CREATE VIEW',
                'CREATE MATERIALIZED VIEW', 'CREATE FOREIGN TABLE', 'IMPORT FOREIGN SCHEMA')
              EXECUTE FUNCTION pg_catalog.meridian_grant();
            ALTER EVENT TRIGGER meridian_grant ENABLE ALWAYS;
            ALTER EXTENSION plpgsql ADD EVENT TRIGGER meridian_grant""";

    /** PostgreSQL lets every member of a role run DROP OWNED for it, which also drops the row security policies that restrict that role. */
    private static final String RESTRICT_DROP_OWNED = """
            CREATE FUNCTION pg_catalog.meridian_require_admin() RETURNS event_trigger LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
            BEGIN
              IF NOT pg_has_role('meridian_owner', 'MEMBER') THEN
                RAISE insufficient_privilege USING MESSAGE = 'permission denied: ' || tg_tag || ' needs the grant admin';
              END IF;
            END $$;
            CREATE EVENT TRIGGER meridian_require_admin ON ddl_command_start WHEN TAG IN ('DROP OWNED')
              EXECUTE FUNCTION pg_catalog.meridian_require_admin();
            ALTER EVENT TRIGGER meridian_require_admin ENABLE ALWAYS;
            ALTER EXTENSION plpgsql ADD EVENT TRIGGER meridian_require_admin""";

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
    private final Password password;

    public Roles(SqlSession sql, Password password) {
        this.sql = sql;
        this.password = password;
    }

    /** Returns the statement that lets the node log in to a server that is new or restored. */
    public static String setAgentPassword(Password password) {
        return setPassword(AGENT, password);
    }

    private static String setPassword(String role, Password password) {
        return "ALTER ROLE " + role + " PASSWORD '" + password.verifier() + "' VALID UNTIL 'infinity'";
    }

    /** The statements that prepare a new server. */
    static List<String> setup(Database database) {
        String name = SqlSession.identifier(database.name());
        return Stream.concat(
                        Stream.concat(
                                        AGENT_SETTINGS.stream(),
                                        Stream.of("transaction_timeout = 0").filter(_ -> database.major() >= 17))
                                .map(setting -> "ALTER ROLE " + AGENT + " SET " + setting),
                        Stream.of(
                                setAgentPassword(database.password()),
                                "CREATE ROLE " + READERS,
                                "CREATE ROLE " + WRITERS,
                                RESTRICT_FUNCTIONS,
                                GRANT_NEW_OBJECTS,
                                RESTRICT_DROP_OWNED,
                                "CREATE ROLE " + OWNER + " REPLICATION IN ROLE " + READERS + ", " + WRITERS
                                        + ", pg_signal_backend, pg_read_all_stats",
                                "CREATE DATABASE " + name + " OWNER " + OWNER + " TEMPLATE postgres STRATEGY file_copy",
                                "REVOKE TEMPORARY ON DATABASE postgres, " + name + " FROM PUBLIC",
                                "GRANT TEMPORARY ON DATABASE " + name + " TO " + WRITERS))
                .toList();
    }

    /** Whether the role has these rights on this server, which may be a standby. */
    public boolean has(Login login) {
        return sql.value("SELECT shobj_description(oid, 'pg_authid') FROM pg_authid WHERE " + hasPassword()
                        + " AND rolname = " + SqlSession.literal(login.role()))
                .equals(COMMENT + login.rights());
    }

    private String hasPassword() {
        return "(rolpassword = '" + password.verifier() + "' AND coalesce(rolvaliduntil, 'infinity') = 'infinity')";
    }

    /** Undoes changes of passwords, with which the node could not log in. Every role may change its own, and a dump of all roles has them too. */
    public void restorePasswords() {
        // The agent comes first: an error closes this connection.
        sql.values("SELECT rolname FROM pg_authid WHERE " + hasPassword() + " IS NOT TRUE AND (rolname = '" + AGENT
                        + "' OR starts_with(shobj_description(oid, 'pg_authid'), '" + COMMENT
                        + "')) ORDER BY rolname <> '" + AGENT + "', random()")
                .forEach(role -> sql.rows(
                        "SET LOCAL lock_timeout = '200ms';" + setPassword(SqlSession.identifier(role), password)));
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
        // A user can keep their own role locked with a prepared transaction, which must not delay the others.
        List<String> errors = new ArrayList<>();
        wanted.forEach((role, rights) -> {
            try {
                reconcileRole(access, role, rights, comments);
            } catch (PostgresException e) {
                errors.add("role " + role + ": " + e.getMessage());
            }
        });
        if (!errors.isEmpty()) {
            throw new PostgresException(errors.getFirst());
        }
    }

    private void reconcileRole(Access access, String role, Login.Rights rights, Map<String, String> comments) {
        if (!(COMMENT + rights).equals(comments.get(role))) {
            String name = SqlSession.identifier(role);
            sql.rows((comments.containsKey(role) ? "" : "CREATE ROLE " + name + ";") + grant(name, rights));
        }
        if (rights == Login.Rights.NONE
                && access.user(role).isEmpty()
                && !role.equals(Login.OPEN.role())
                && !role.startsWith(DELETED)) {
            sql.rows("ALTER ROLE " + SqlSession.identifier(role) + " RENAME TO " + DELETED
                    + sql.value("SELECT oid FROM pg_roles WHERE rolname = " + SqlSession.literal(role)));
        }
    }

    private String grant(String role, Login.Rights rights) {
        String alter = "ALTER ROLE " + role;
        String granted =
                switch (rights) {
                    case NONE -> alter + " NOLOGIN";
                    case READ -> "GRANT " + READERS + " TO " + role;
                    case WRITE -> "GRANT " + WRITERS + " TO " + role;
                    case READ_WRITE -> "GRANT " + READERS + ", " + WRITERS + " TO " + role;
                    // All admins create their objects as the owner, so that each can alter them.
                    case ADMIN ->
                        "GRANT " + OWNER + " TO " + role + ";" + alter + " SET role = " + OWNER + ";" + alter
                                + " REPLICATION";
                    case SUPERUSER -> alter + " SUPERUSER";
                };
        return String.join(
                ";",
                "SET LOCAL log_min_messages = error",
                "SET LOCAL lock_timeout = '200ms'",
                alter + " LOGIN NOSUPERUSER NOREPLICATION NOCREATEROLE NOCREATEDB NOBYPASSRLS",
                alter + " RESET role",
                setPassword(role, password),
                "REVOKE " + OWNER + ", " + READERS + ", " + WRITERS + " FROM " + role,
                granted,
                "COMMENT ON ROLE " + role + " IS " + SqlSession.literal(COMMENT + rights));
    }
}

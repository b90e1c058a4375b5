package meridian.postgres.server;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import meridian.access.Access;
import meridian.postgres.catalog.Database;
import meridian.postgres.catalog.Password;

/**
 * Keeps a role for each user with rights on the database. A role's comment names the rights that it was given.
 *
 * <p>Each admin must be able to alter what another has created, but PostgreSQL has no mutual membership. So all admins act as one role.
 * That is the role of the application's user, for which it is then an ordinary one. Without an application it is {@link #OWNER}.
 */
public final class Roles {
    public static final String AGENT = "meridian_agent";

    public static final String OWNER = "meridian_owner";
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

    /**
     * Before PostgreSQL 16, a role with CREATEROLE can grant itself each predefined role. These would give it the server's files and
     * catalogs. PostgreSQL refuses to drop them, but only tests for membership in them, so it works without their rows.
     */
    private static final String REMOVE_PRIVILEGED_ROLES = """
            DELETE FROM pg_authid WHERE rolname IN
              ('pg_execute_server_program', 'pg_read_server_files', 'pg_write_server_files', 'pg_read_all_data', 'pg_write_all_data')""";

    /** Revokes the memberships that meet a condition, from any grantor. The variable {@code this} is the role in the setting meridian.role. */
    private static final String REVOKE_MEMBERSHIPS = """
            DO $$ DECLARE m record; this regrole := current_setting('meridian.role')::regrole; BEGIN
              FOR m IN SELECT * FROM pg_auth_members WHERE CONDITION LOOP
                EXECUTE format('REVOKE %s FROM %s%s CASCADE', m.roleid::regrole, m.member::regrole,
                    CASE WHEN current_setting('server_version_num')::int >= 160000 THEN ' GRANTED BY ' || m.grantor::regrole END);
              END LOOP;
            END $$""";

    /** Ends the memberships through which a role is an admin or has a former owner's objects. */
    private static final String REVOKE_ADMIN = REVOKE_MEMBERSHIPS.replace(
            "CONDITION",
            "member = this AND (pg_has_role(roleid, 'meridian_owner', 'MEMBER') OR roleid::regrole::text ^@ '" + DELETED
                    + "')");

    private static final String REVOKE_FROM_MEMBERS = REVOKE_MEMBERSHIPS.replace("CONDITION", "roleid = this");

    /** Revokes a role from the admins. Its creator may be a member of it, and making it an admin would then form a cycle. */
    private static final String REVOKE_FROM_ADMINS = REVOKE_MEMBERSHIPS.replace(
            "CONDITION", "roleid = this AND pg_has_role(member, 'meridian_owner', 'MEMBER')");

    private static final String EXISTING = """
            SELECT rolname, oid, shobj_description(oid, 'pg_authid'), rolcanlogin, rolsuper,
              (SELECT substr(setting, 6) FROM unnest(rolconfig) setting WHERE setting ^@ 'role=')
            FROM pg_roles""";

    /** The statements that each database needs. They run in both templates, since an admin can copy either. */
    static final List<String> SETUP_TEMPLATE = List.of(RESTRICT_FUNCTIONS, GRANT_NEW_OBJECTS, RESTRICT_DROP_OWNED);

    /** Undoes that. An upgrade does not copy the functions in {@code pg_catalog}, and fails on privileges for a changed signature. */
    static final String UNDO_SETUP = """
            ALTER EXTENSION plpgsql DROP EVENT TRIGGER meridian_grant;
            ALTER EXTENSION plpgsql DROP EVENT TRIGGER meridian_require_admin;
            DROP FUNCTION pg_catalog.meridian_grant, pg_catalog.meridian_require_admin CASCADE;
            UPDATE pg_proc SET proacl = NULL WHERE pronamespace = 'pg_catalog'::regnamespace
              AND (proname IN ('lo_creat', 'lo_create', 'lo_from_bytea', 'pg_logical_emit_message') OR proname ~ '^pg_(create|copy)_.*_replication_slot$')""";

    /** From PostgreSQL 16 on, the admins can alter only the roles for which they have this option. */
    static final String ADOPT_ROLES = """
            DO $$ DECLARE r regrole; BEGIN
              FOR r IN SELECT oid FROM pg_roles WHERE rolname !~ '^(pg|meridian)_' AND NOT rolsuper AND NOT pg_has_role(oid, 'meridian_owner', 'MEMBER')
                  AND NOT pg_has_role('meridian_owner', oid, 'MEMBER') AND coalesce(shobj_description(oid, 'pg_authid'), '') !~ '^Meridian user: ' LOOP
                EXECUTE format('GRANT %s TO meridian_owner WITH ADMIN TRUE, INHERIT FALSE, SET FALSE', r);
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

    /** Returns the statements that create the roles of a new server, and prepare its database {@code postgres}. */
    static List<String> setup(Database database, boolean tracksStatements) {
        List<String> statements = new ArrayList<>(agentSettings(database.major()));
        statements.addAll(List.of(
                setAgentPassword(database.password()),
                "CREATE ROLE " + READERS,
                "CREATE ROLE " + WRITERS,
                "CREATE ROLE " + OWNER + " REPLICATION CREATEDB CREATEROLE IN ROLE " + READERS + ", " + WRITERS
                        + ", pg_signal_backend, pg_monitor, pg_checkpoint",
                "GRANT SET ON PARAMETER session_replication_role TO " + OWNER));
        if (database.major() < 16) {
            statements.add(REMOVE_PRIVILEGED_ROLES);
        }
        statements.addAll(SETUP_TEMPLATE);
        statements.add("REVOKE TEMPORARY ON DATABASE postgres FROM PUBLIC");
        if (tracksStatements) {
            statements.add("CREATE EXTENSION " + Parameters.STATEMENTS);
        }
        return statements;
    }

    static List<String> agentSettings(int major) {
        List<String> settings = new ArrayList<>(AGENT_SETTINGS);
        if (major >= 17) {
            settings.add("transaction_timeout = 0");
        }
        return settings.stream()
                .map(setting -> "ALTER ROLE " + AGENT + " SET " + setting)
                .toList();
    }

    static List<String> setupFirstDatabase(String name) {
        return List.of(createDatabase(name) + " STRATEGY file_copy", restrictTemporaryTables(name));
    }

    public static String createDatabase(String name) {
        return "CREATE DATABASE " + SqlSession.identifier(name) + " OWNER " + OWNER;
    }

    private static String restrictTemporaryTables(String database) {
        return "REVOKE TEMPORARY ON DATABASE %1$s FROM PUBLIC; GRANT TEMPORARY ON DATABASE %1$s TO %2$s"
                .formatted(SqlSession.identifier(database), WRITERS);
    }

    /** In a new database every role can create temporary tables, with which a reader could fill the disk. */
    public void restrictNewDatabases() {
        sql.values("SELECT datname FROM pg_database WHERE datacl IS NULL")
                .forEach(name -> sql.rows(restrictTemporaryTables(name)));
    }

    /** Returns what an admin has dropped or renamed although the node needs it. */
    public List<String> missing(String database) {
        return sql.values(
                "SELECT 'role ' || name FROM unnest('{%s, %s, %s}'::text[]) name WHERE to_regrole(name) IS NULL"
                                .formatted(OWNER, READERS, WRITERS)
                        + " UNION ALL SELECT 'database ' || name FROM unnest(ARRAY[" + SqlSession.literal(database)
                        + "]) name WHERE name NOT IN (SELECT datname::text FROM pg_database)");
    }

    /** Returns a value that changes when an admin drops, renames or disables the role of a user. */
    public String fingerprint() {
        return sql.value(
                "SELECT sum(hashtext(concat(rolname, rolcanlogin, description))) FROM pg_authid JOIN pg_shdescription ON objoid = oid");
    }

    /** Whether the role has these rights on this server, which may be a standby. */
    public boolean has(Login login) {
        return sql.value("SELECT shobj_description(oid, 'pg_authid') FROM pg_authid WHERE " + hasPassword()
                        + " AND rolcanlogin AND rolsuper = " + (login.rights() == Login.Rights.SUPERUSER)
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

    /**
     * A role that is no longer needed loses its rights. It is not dropped, since it may own objects. That of a deleted user is renamed, so
     * that a new user of the name inherits nothing.
     *
     * @param allowsOwner false while a node of version 1.0.0 may become the primary, which would not hand over an owner's objects
     */
    public void reconcile(Access access, String database, boolean allowsOwner) {
        Map<String, Existing> roles = sql.rows(EXISTING).stream()
                .collect(Collectors.toMap(
                        List::getFirst,
                        row -> new Existing(
                                row.get(1),
                                row.get(2),
                                row.get(3).equals("t"),
                                row.get(4).equals("t"),
                                row.get(5))));
        List<Login> logins = Login.all(access, database);
        String owner = allowsOwner ? ownerAmong(logins, roles) : OWNER;
        // The owner comes first, since the other admins become its members.
        Map<String, Login.Rights> wanted = new TreeMap<>(
                Comparator.comparing((String role) -> !role.equals(owner)).thenComparing(Comparator.naturalOrder()));
        roles.entrySet().stream()
                .filter(each -> each.getValue().comment.startsWith(COMMENT))
                .forEach(each -> wanted.put(each.getKey(), Login.Rights.NONE));
        logins.forEach(login -> wanted.put(login.role(), login.rights()));
        // A user can keep their own role locked with a prepared transaction, which must not delay the others.
        List<String> errors = new ArrayList<>();
        wanted.forEach((role, rights) -> {
            try {
                reconcileRole(access, new Login(role, rights), owner, Optional.ofNullable(roles.get(role)));
            } catch (PostgresException e) {
                errors.add("role " + role + ": " + e.getMessage());
            }
        });
        if (!errors.isEmpty()) {
            throw new PostgresException(errors.getFirst());
        }
    }

    /** Returns the role as which the admins act. An owner stays one for as long as it may. */
    private static String ownerAmong(List<Login> logins, Map<String, Existing> roles) {
        List<String> candidates =
                logins.stream().filter(Login::mayOwn).map(Login::role).toList();
        for (String role : candidates) {
            Existing existing = roles.get(role);
            if (existing != null && existing.isAdmin() && existing.actsAs.isEmpty()) {
                return role;
            }
        }
        return candidates.isEmpty() ? OWNER : candidates.getFirst();
    }

    /** @param actsAs the role that its sessions have; empty for itself */
    private record Existing(String oid, String comment, boolean canLogIn, boolean isSuperuser, String actsAs) {
        boolean has(Login login, String owner) {
            Login.Rights rights = login.rights();
            return comment.equals(COMMENT + rights)
                    && canLogIn == (rights != Login.Rights.NONE)
                    && isSuperuser == (rights == Login.Rights.SUPERUSER)
                    && (rights != Login.Rights.ADMIN
                            || actsAs.equals(login.role().equals(owner) ? "" : owner));
        }

        boolean isAdmin() {
            return comment.equals(COMMENT + Login.Rights.ADMIN);
        }
    }

    private void reconcileRole(Access access, Login login, String owner, Optional<Existing> existing) {
        String role = login.role();
        Login.Rights rights = login.rights();
        String name = SqlSession.identifier(role);
        String create = "CREATE ROLE " + name + ";" + grant(login, owner);
        if (existing.isEmpty()) {
            sql.rows(create);
            return;
        }
        String retire = grant(new Login(role, Login.Rights.NONE), owner) + "; ALTER ROLE " + name + " RENAME TO "
                + DELETED + existing.get().oid;
        if (existing.get().isAdmin() && rights != Login.Rights.ADMIN && new Login(role, Login.Rights.ADMIN).mayOwn()) {
            // The user must not keep its objects, and the admins must not lose them. Unlike REASSIGN OWNED, this locks
            // none.
            String former = DELETED + existing.get().oid;
            sql.rows(String.join(
                    ";",
                    retire,
                    "SET LOCAL meridian.role = " + former,
                    REVOKE_FROM_MEMBERS,
                    "GRANT " + READERS + ", " + WRITERS + " TO " + former,
                    "GRANT " + former + " TO " + OWNER,
                    rights == Login.Rights.NONE ? "" : create));
        } else if (rights == Login.Rights.SUPERUSER && !existing.get().isSuperuser) {
            // An admin may be a member of the old role, or have given it a function that runs with its rights.
            sql.rows(retire + ";" + create);
        } else if (rights == Login.Rights.NONE
                && access.user(role).isEmpty()
                && !role.equals(Login.OPEN.role())
                && !role.startsWith("meridian_")) {
            sql.rows(retire);
        } else if (!existing.get().has(login, owner)) {
            sql.rows(grant(login, owner));
        }
    }

    private String grant(Login login, String owner) {
        String role = SqlSession.identifier(login.role());
        Login.Rights rights = login.rights();
        String alter = "ALTER ROLE " + role;
        String granted = switch (rights) {
            case NONE -> alter + " NOLOGIN";
            case READ -> "GRANT " + READERS + " TO " + role;
            case WRITE -> "GRANT " + WRITERS + " TO " + role;
            case READ_WRITE -> "GRANT " + READERS + ", " + WRITERS + " TO " + role;
            case ADMIN -> {
                // The other admins are members of the owner on purpose.
                String admin = (login.role().equals(owner) ? "" : REVOKE_FROM_ADMINS + ";") + "GRANT " + OWNER + " TO "
                        + role + ";" + alter + " REPLICATION CREATEDB CREATEROLE";
                yield login.role().equals(owner)
                        ? admin
                        : admin
                                + ";GRANT %s TO %s;%s SET role = %1$s"
                                        .formatted(SqlSession.identifier(owner), role, alter);
            }
            case SUPERUSER -> alter + " SUPERUSER";
        };
        return String.join(
                ";",
                "SET LOCAL log_min_messages = error",
                "SET LOCAL lock_timeout = '200ms'",
                alter + " LOGIN NOSUPERUSER NOREPLICATION NOCREATEROLE NOCREATEDB NOBYPASSRLS",
                alter + " RESET role",
                setPassword(role, password),
                "SET LOCAL meridian.role = " + SqlSession.literal(role),
                REVOKE_ADMIN,
                "REVOKE " + READERS + ", " + WRITERS + " FROM " + role,
                granted,
                "COMMENT ON ROLE " + role + " IS " + SqlSession.literal(COMMENT + rights));
    }
}

package meridian.postgres;

import java.util.Map;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.Login;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;

/** Empties the tables of a development server between tests. */
final class Truncation {
    /** In these tables the frameworks record which migrations have run, or what they derive from the schema. */
    private static final String KEPT =
            "flyway_schema_history|databasechangelog(lock)?|django_(migrations|content_type)|auth_permission"
                    + "|schema_migrations|ar_internal_metadata|_prisma_migrations|knex_migrations(_lock)?|alembic_version";

    /** The sequences go on, since a running application may have reserved their values. */
    private static final String TRUNCATE = """
            SET search_path = pg_catalog; SET lock_timeout = '5s'; SET synchronous_commit = off;
            SET session_replication_role = replica;
            DO $$ DECLARE view regclass; BEGIN EXECUTE coalesce((
              SELECT 'TRUNCATE ' || string_agg(oid::regclass::text, ', ') || ' CASCADE' FROM pg_class
              WHERE relkind = 'r' AND relpersistence <> 't' AND has_table_privilege(oid, 'TRUNCATE') AND pg_relation_size(oid) > 0
                AND relname !~ '^(%s)$'
                AND oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND deptype = 'e')), '');
              PERFORM lo_unlink(oid) FROM pg_largeobject_metadata WHERE pg_has_role(lomowner, 'USAGE');
              RESET search_path;
              FOR view IN SELECT oid FROM pg_class WHERE relkind = 'm' AND relispopulated AND pg_has_role(relowner, 'USAGE') ORDER BY oid LOOP
                EXECUTE 'REFRESH MATERIALIZED VIEW ' || view;
              END LOOP;
            END $$""".formatted(KEPT);

    private Truncation() {}

    /** It runs as an admin instead of a superuser, because views and some triggers run the admins' code. */
    static void run(DataDirectory data) {
        try (SqlSession agent = data.session("postgres", Server.QUERY_TIMEOUT)) {
            for (String name : agent.values(
                    "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate AND datname <> 'postgres'")) {
                try (SqlSession admin = new SqlSession(
                        data.socket(),
                        data.password(),
                        Map.of("user", Login.OPEN.role(), "database", name),
                        Server.QUERY_TIMEOUT)) {
                    admin.rows(TRUNCATE);
                }
            }
        }
    }
}

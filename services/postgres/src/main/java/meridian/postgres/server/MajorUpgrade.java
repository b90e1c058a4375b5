package meridian.postgres.server;

import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.postgres.catalog.Database;

/** Fills a data directory with a copy of an older one, through {@code pg_upgrade}. The original is only read. */
public record MajorUpgrade(Installation from, Database database, DataDirectory target) {
    /**
     * Defines functions for the scripts below. {@code start BIN DATA} runs a server that nothing else can log in to, and {@code each SQL}
     * runs statements in all its databases.
     */
    private static final String FUNCTIONS = """
            cd $HOME; old=$HOME/old
            export PGHOST=$HOME PGPORT=50432 PGPASSFILE=$HOME/passfile PGOPTIONS='-c client_min_messages=error -c lock_timeout=0'
            start() { "$1/pg_ctl" start -s -w -t 86400 -D $2 -l $HOME/server.log -o "-p $PGPORT" || { tail -n 2 $HOME/server.log >&2; exit 1; }; trap "'$1/pg_ctl' stop -s -t 86400 -D $2" EXIT; }
            sql() { psql -X -q -A -t -v ON_ERROR_STOP=1 "$@"; }
            each() {
              sql -d postgres -0 -c 'SELECT datname FROM pg_database WHERE datallowconn' >databases
              xargs -0 -I{} env PGDATABASE={} sh -c 'psql -X -q -v ON_ERROR_STOP=1 -c "$0" || exit 255' "$1" <databases
            }
            """;

    /** The first start also finishes the recovery of a copy that was taken while its server ran. */
    private static final String PREPARE_OLD = FUNCTIONS + """
            rm -f $old/standby.signal $old/postmaster.pid
            printf %s "$2" >$old/postgresql.conf; : >$old/postgresql.auto.conf
            start "$1" $old
            sql -d postgres -c "$3"
            each "$4"
            """;

    /** Links save a second copy, but old kernels allow none between folders in a sandbox. */
    private static final String UPGRADE = FUNCTIONS + """
            link=--link; ln $old/PG_VERSION $PGDATA/probe 2>/dev/null || link=; rm -f $PGDATA/probe
            pg_upgrade $link --no-sync --old-bindir "$1" --old-datadir $old --new-bindir "$(dirname "$(command -v postgres)")" --new-datadir $PGDATA \\
                --socketdir $HOME --username $PGUSER >upgrade.log 2>&1 || {
              set +e
              { grep -v ' ok$\\|^---\\|^Performing\\|^Checking\\|could not change directory\\|^LOCATION' upgrade.log | tr -s '\\n ' ' ' | cut -c -500; echo
                cat $PGDATA/pg_upgrade_output.d/*/*.txt; grep -h 'ERROR:\\|FATAL:' $PGDATA/pg_upgrade_output.d/*/log/*; } 2>/dev/null | grep '[^ ]' | head -n 3 >&2
              exit 1
            }
            rm -rf $old delete_old_cluster.sh update_extensions.sql
            """;

    /** The planner's statistics are not copied, and without them the first queries would be slow. */
    private static final String FINISH = FUNCTIONS + """
            start "$(dirname "$(command -v postgres)")" $PGDATA
            sql -d postgres -c "$1"
            each "$2"
            each ANALYZE
            """;

    /** Before version 17 a subscription would lose its position. */
    private static final String REFUSE_SUBSCRIPTIONS = """
            DO $$ BEGIN
              IF current_setting('server_version_num')::int < 170000 AND EXISTS (SELECT FROM pg_subscription) THEN
                RAISE 'an upgrade would lose the position of its subscriptions: drop them first';
              END IF;
            END $$""";

    /** It was created in single-user mode, so its id is that of a built-in object, which an upgrade does not copy. */
    private static final String DROP_STATEMENTS = "DROP EXTENSION IF EXISTS " + Parameters.STATEMENTS;

    private static final String CREATE_STATEMENTS = """
            DO $$ BEGIN
              IF current_setting('shared_preload_libraries') ~ 'pg_stat_statements' THEN CREATE EXTENSION pg_stat_statements SCHEMA public; END IF;
            END $$""";

    public void fromRunning(DataDirectory source) {
        run(
                source,
                "exec nice pg_basebackup --dbname \"$1\" --pgdata - --format tar --wal-method fetch --checkpoint fast --no-manifest");
    }

    public void fromStopped(DataDirectory source) {
        run(source, "exec tar -cC $PGDATA --exclude './pg_replslot/*' .");
    }

    /** @param export writes the source's files as a tar archive */
    private void run(DataDirectory source, String export) {
        target.invalidate();
        Shell shell = target.shell().with(from);
        source.shell()
                .pipe(
                        reader -> shell.pipe(
                                writer -> {
                                    try (OutputStream out = writer.getOutputStream()) {
                                        return reader.getInputStream().transferTo(out);
                                    }
                                },
                                "rm -rf $HOME/old $PGDATA; mkdir $HOME/old; tar -xiC $HOME/old; chmod go= $HOME/old"),
                        export,
                        DataDirectory.LOCAL);
        Map<String, String> parameters = parameters();
        Map<String, String> old = new TreeMap<>(parameters);
        old.remove("allow_alter_system");
        shell.run(
                PREPARE_OLD,
                from.folder().toString(),
                Parameters.format(old),
                DataDirectory.script(List.of(REFUSE_SUBSCRIPTIONS, DROP_STATEMENTS)),
                Roles.UNDO_SETUP);

        shell.run("exec " + DataDirectory.INITDB);
        target.configure(parameters);
        target.runSingleUser(List.of(Roles.setAgentPassword(database.password())));
        shell.run(UPGRADE, from.folder().toString());

        List<String> once = new ArrayList<>(Roles.agentSettings(database.major()));
        once.add(CREATE_STATEMENTS);
        if (from.major() < 16) {
            once.add(Roles.ADOPT_ROLES);
        }
        String setup = DataDirectory.script(Roles.SETUP_TEMPLATE);
        shell.run(FINISH, DataDirectory.script(once), setup);
        target.configure(Parameters.of(database));
        shell.run(
                "printf %s \"$1\" | " + DataDirectory.SINGLE_USER
                        + " template0 >/dev/null; cd $HOME; rm -f *.log databases; exec initdb --sync-only",
                setup);
    }

    /** These servers have no standbys and no archive, must not take a publisher's changes, and may run beside the original. */
    private Map<String, String> parameters() {
        Map<String, String> parameters = Parameters.of(database);
        parameters.putAll(Map.of(
                "synchronous_standby_names", "",
                "archive_mode", "off",
                "max_logical_replication_workers", "0",
                "autovacuum", "off",
                "max_slot_wal_keep_size", "-1",
                "shared_buffers", "128MB"));
        return parameters;
    }
}

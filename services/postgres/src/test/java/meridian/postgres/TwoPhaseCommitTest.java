package meridian.postgres;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.arjuna.ats.arjuna.common.ObjectStoreEnvironmentBean;
import com.arjuna.ats.arjuna.common.recoveryPropertyManager;
import com.arjuna.ats.arjuna.recovery.RecoveryManager;
import com.arjuna.ats.internal.arjuna.recovery.AtomicActionRecoveryModule;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTANodeNameXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.JTATransactionLogXAResourceOrphanFilter;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.common.internal.util.propertyservice.BeanPopulator;
import jakarta.transaction.RollbackException;
import jakarta.transaction.TransactionManager;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.sql.XAConnection;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.xa.PGXADataSource;

/**
 * Narayana, a JTA transaction manager, writes to two databases as an ordinary user. The node with both primaries is killed between
 * the two phases.
 */
@Tag("process")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TwoPhaseCommitTest {
    private static final List<String> DATABASES = List.of("shop", "bank");

    @AutoClose
    private final Databases shop =
            new Databases(TestCluster.inRegions("eu", "us", "ap"), "failover-timeout: 1s, failback-after: 1h");

    private final ClusterCommands commands = shop.commands;
    private final List<XAConnection> connections = new ArrayList<>();
    private RecoveryManager recovery;
    private int primary;

    @BeforeAll
    void configure(@TempDir Path log) {
        commands.done("sql set shop max_prepared_transactions=10");
        commands.done("sql restart shop");
        commands.done("sql create bank max_prepared_transactions=10");
        Databases.query(shop.port(0), "bank", "any", "CREATE TABLE t (n int)");
        commands.enableAccessControl("readwrite shop --on database", "readwrite bank --on database");

        for (String store : Arrays.asList(null, "communicationStore", "stateStore")) {
            BeanPopulator.getNamedInstance(ObjectStoreEnvironmentBean.class, store)
                    .setObjectStoreDir(log.toString());
        }
        jtaPropertyManager.getJTAEnvironmentBean().setXaRecoveryNodes(List.of("*"));
        jtaPropertyManager.getJTAEnvironmentBean().setOrphanSafetyInterval(0);
        recoveryPropertyManager.getRecoveryEnvironmentBean().setRecoveryBackoffPeriod(1);
        XARecoveryModule module = new XARecoveryModule();
        module.addXAResourceOrphanFilter(new JTATransactionLogXAResourceOrphanFilter());
        module.addXAResourceOrphanFilter(new JTANodeNameXAResourceOrphanFilter());
        DATABASES.forEach(database -> module.addXAResourceRecoveryHelper(new Reconnection(database)));
        recoveryPropertyManager
                .getRecoveryEnvironmentBean()
                .setRecoveryModules(List.of(new AtomicActionRecoveryModule(), module));
        recovery = RecoveryManager.manager(RecoveryManager.DIRECT_MANAGEMENT);
    }

    @BeforeEach
    void putBothPrimariesOnOneNode() {
        primary = shop.ready();
        commands.done("status --wait 120 --user root");
        if (!commands.done("sql show bank -o json --user root")
                .matches("(?s).*\"primary\" ?: ?\"n" + (primary + 1) + "\".*")) {
            commands.done("sql switchover bank --to n" + (primary + 1) + " --user root");
        }
        DATABASES.forEach(database -> query(database, "DELETE FROM t"));
    }

    @AfterEach
    void restart() throws SQLException {
        for (XAConnection connection : connections) {
            connection.close();
        }
        connections.clear();
        shop.cluster.start();
    }

    @AfterAll
    void stopRecovery() {
        recovery.terminate();
    }

    @Test
    void a_transaction_that_was_decided_commits_in_both_databases() throws Exception {
        insertInBoth(new KillingParticipant(true)).commit();

        assertInDoubt();
        recover();
        assertThat(inBoth("TABLE t")).containsExactly("1", "1");
    }

    @Test
    void a_transaction_that_was_not_decided_is_rolled_back_in_both_databases() throws Exception {
        TransactionManager manager = insertInBoth(new KillingParticipant(false));
        assertThatThrownBy(manager::commit).isInstanceOf(RollbackException.class);

        assertInDoubt();
        recover();
        assertThat(inBoth("TABLE t")).containsExactly("", "");
    }

    private TransactionManager insertInBoth(XAResource lastParticipant) throws Exception {
        TransactionManager manager = com.arjuna.ats.jta.TransactionManager.transactionManager();
        manager.begin();
        for (String database : DATABASES) {
            XAConnection connection = connect(database);
            manager.getTransaction().enlistResource(connection.getXAResource());
            Databases.query(connection.getConnection(), "INSERT INTO t VALUES (1)");
        }
        manager.getTransaction().enlistResource(lastParticipant);
        return manager;
    }

    /** The new primaries have the transaction, and its rows are not visible. */
    private void assertInDoubt() {
        commands.until("sql list --user root", "(?s)(.*degraded){2}");
        assertThat(inBoth("SELECT count(*) FROM pg_prepared_xacts")).containsExactly("1", "1");
        assertThat(inBoth("TABLE t")).containsExactly("", "");
    }

    private void recover() {
        await(List.of("0", "0"), () -> {
            recovery.scan();
            return inBoth("SELECT count(*) FROM pg_prepared_xacts");
        });
    }

    private List<String> inBoth(String sql) {
        return DATABASES.stream().map(database -> query(database, sql)).toList();
    }

    private String query(String database, String sql) {
        return Databases.query(survivingPort(), database, "anna", sql);
    }

    private int survivingPort() {
        return shop.port((primary + 1) % 3);
    }

    private XAConnection connect(String database) throws SQLException {
        PGXADataSource source = new PGXADataSource();
        source.setUrl("jdbc:postgresql://127.0.0.1:" + survivingPort() + "/" + database + "?socketTimeout=30");
        connections.add(source.getXAConnection("anna", "secret"));
        return connections.getLast();
    }

    /** Gives the recovery a new connection, as a pool does. */
    private final class Reconnection implements XAResourceRecoveryHelper {
        private final String database;

        Reconnection(String database) {
            this.database = database;
        }

        @Override
        public boolean initialise(String parameter) {
            return true;
        }

        @Override
        public XAResource[] getXAResources() throws SQLException {
            return new XAResource[] {connect(database).getXAResource()};
        }
    }

    /** It is asked for its vote after both databases have prepared, and kills their node first. */
    private final class KillingParticipant implements XAResource {
        private final boolean agrees;

        KillingParticipant(boolean agrees) {
            this.agrees = agrees;
        }

        @Override
        public int prepare(Xid xid) throws XAException {
            shop.cluster.kill(primary);
            if (!agrees) {
                throw new XAException(XAException.XA_RBROLLBACK);
            }
            return XA_RDONLY;
        }

        @Override
        public void start(Xid xid, int flags) {}

        @Override
        public void end(Xid xid, int flags) {}

        @Override
        public void commit(Xid xid, boolean onePhase) {}

        @Override
        public void rollback(Xid xid) {}

        @Override
        public void forget(Xid xid) {}

        @Override
        public Xid[] recover(int flags) {
            return new Xid[0];
        }

        @Override
        public boolean isSameRM(XAResource other) {
            return other == this;
        }

        @Override
        public int getTransactionTimeout() {
            return 0;
        }

        @Override
        public boolean setTransactionTimeout(int seconds) {
            return false;
        }
    }
}

package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Recovers a cluster with all components that store data, while clients write numbers to each and note which were acknowledged. */
@Tag("node")
@Tag("long")
@Timeout(600)
class RecoveriesTest {
    private static final String APPLICATION =
            "{name: shop, databases: {shop: }, topics: {orders: }, buckets: {photos: }, spaces: {carts: }}";

    @AutoClose
    private final TestCluster cluster =
            TestCluster.inRegions("eu", "us", "ap").with(Components.ALL).start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final List<Ledger> ledgers = new ArrayList<>();

    /** The node through which the clients write. */
    private volatile int gateway = 1;

    private final class Ledger implements AutoCloseable {
        private final String name;
        private final IntFunction<String> write;
        private final String read;
        private final NavigableSet<Integer> acknowledged = new ConcurrentSkipListSet<>();
        private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
        private volatile boolean closed;

        Ledger(String name, IntFunction<String> write, String read) {
            this.name = name;
            this.write = write;
            this.read = read;
            ledgers.add(this);
            thread.start();
        }

        private void run() {
            ClusterCommands own = new ClusterCommands(cluster);
            for (int number = 1; !closed; number++) {
                try {
                    own.pipe("n" + number + "\n", words(write.apply(number)));
                    acknowledged.add(number);
                } catch (AssertionError _) {
                    // Its outcome is unknown.
                }
                LockSupport.parkNanos(Duration.ofMillis(300).toNanos());
            }
        }

        Set<Integer> stored() {
            // The output of psql does not pass through the command.
            Machine.disk().replace(rows(), new byte[0]);
            String output = commands.pipe("", words(read))
                    + Bytes.wrap(Machine.disk().read(rows())).toUtf8();
            return Pattern.compile("\\bn(\\d+)\\b")
                    .matcher(output)
                    .results()
                    .map(found -> Integer.valueOf(found.group(1)))
                    .collect(Collectors.toSet());
        }

        @Override
        public void close() {
            closed = true;
            Await.until(name + " has stopped", () -> !thread.isAlive());
        }
    }

    private Path rows() {
        return cluster.home().resolve("rows");
    }

    private String at(int node) {
        return " --endpoints 127.0.0.1:" + cluster.port(node, "client");
    }

    /** An underscore stands for a space within a word. */
    private String[] words(String line) {
        String[] parts = line.split("(?= -- )", 2);
        return Stream.of((parts[0] + at(gateway) + (parts.length > 1 ? parts[1] : "")).split(" ", -1))
                .map(word -> word.replace('_', ' '))
                .toArray(String[]::new);
    }

    @BeforeEach
    void startClients() throws IOException {
        Path file = Files.writeString(cluster.home().resolve("shop.yaml"), APPLICATION);
        commands.done("apply " + file + at(0));
        commands.pipe("", words("sql shell shop -- -qc CREATE_TABLE_t_(n_text)"));

        new Ledger("keys", n -> "kv put n" + n + " x --space carts", "kv get n --prefix --space carts");
        new Ledger("topic", _ -> "kafka topic produce orders", "kafka topic consume orders");
        new Ledger("bucket", n -> "files cp " + file + " s3://photos/n" + n, "files ls s3://photos");
        new Ledger("znodes", n -> "zk set /ledger/n" + n + " x", "zk ls /ledger");
        new Ledger(
                "database",
                n -> "sql shell shop -- -qc INSERT_INTO_t_VALUES_('n" + n + "')",
                "sql shell shop -- -qAt -o " + rows() + " -c TABLE_t");
    }

    @AfterEach
    void stopClients() {
        ledgers.forEach(Ledger::close);
    }

    /** Returns what is acknowledged when each client has had more success. */
    private Map<Ledger, Set<Integer>> awaitProgress() {
        Map<Ledger, Integer> before =
                ledgers.stream().collect(Collectors.toMap(each -> each, each -> each.acknowledged.size()));
        before.forEach((ledger, count) ->
                Await.until(ledger.name + " accepts writes", () -> ledger.acknowledged.size() > count + 2));
        return ledgers.stream().collect(Collectors.toMap(each -> each, each -> Set.copyOf(each.acknowledged)));
    }

    @Test
    void all_components_continue_from_a_survivor_and_grow_again() {
        Map<Ledger, Set<Integer>> replicated = awaitProgress();
        awaitProgress();
        commands.done("status --wait 120");
        commands.done("cache set greeting hello");

        cluster.lose(0, 2);
        commands.until("member recover n2" + at(1), "database \"shop\"");
        Map<Ledger, Integer> lastBefore =
                ledgers.stream().collect(Collectors.toMap(each -> each, each -> each.acknowledged.last()));
        commands.done("member recover n2 --accept-data-loss" + at(1));
        awaitProgress();
        commands.until("cache set greeting again" + at(1), "Set greeting");
        commands.pipe(APPLICATION, words("apply -"));

        gateway = cluster.add();
        cluster.add();
        commands.done("status --wait 120" + at(gateway));
        cluster.kill(1);
        awaitProgress();
        stopClients();

        for (Ledger each : ledgers) {
            assertThat(each.stored())
                    .as(each.name)
                    .containsAll(replicated.get(each))
                    .containsAll(each.acknowledged.tailSet(lastBefore.get(each), false));
        }
    }

    @Test
    void all_components_follow_machines_that_have_all_moved() {
        awaitProgress();

        cluster.stop();
        IntStream.range(0, 3).forEach(cluster::move);
        IntStream.range(0, 3).forEach(cluster::startInBackground);
        commands.until("member update n2 127.0.0.1:" + cluster.port(1, "peer") + at(0), "n2 is at");
        commands.done("member update n3 127.0.0.1:" + cluster.port(2, "peer") + at(0));
        cluster.start();
        awaitProgress();
        commands.done("status --wait 120" + at(0));
        cluster.kill(0);
        awaitProgress();
        stopClients();

        for (Ledger each : ledgers) {
            assertThat(each.stored()).as(each.name).containsAll(each.acknowledged);
        }
    }

    @Test
    void an_application_that_is_deleted_under_load_returns_with_all_that_was_acknowledged() {
        awaitProgress();

        commands.done("app delete shop --yes" + at(0));
        commands.done("app undelete shop" + at(0));
        awaitProgress();
        stopClients();

        for (Ledger each : ledgers) {
            assertThat(each.stored()).as(each.name).containsAll(each.acknowledged);
        }
    }
}

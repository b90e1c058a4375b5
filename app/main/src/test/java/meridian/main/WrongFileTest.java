package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.TestCluster;
import meridian.testkit.FreePorts;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** In each file, the comment of a line has a part of each of its problems. There must be no others. */
@Tag("node")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WrongFileTest {
    private static final String HEADER = "name: wrong\nhome: eu\nsurvive: none\n";

    @AutoClose
    private final TestCluster cluster = TestCluster.inRegions("eu")
            .with(Components.ALL)
            .settings("spaces: {max: 4}\nautoscale: {targets-max: 1}\npostgres: {databases-max: 1, binaries: [absent]}")
            .start();

    private final ClusterCommands commands = new ClusterCommands(cluster);
    private final int spacePort = FreePorts.take(1);

    @BeforeAll
    void createTwoSpaces() {
        commands.done("space create old --survive none --port " + spacePort);
        commands.done("files mb s3://old");
    }

    private void assertProblems(String text) {
        Path file = cluster.home().resolve("wrong.app");
        Machine.disk().replace(file, Bytes.utf8(text).array());
        List<String> lines = text.lines().toList();
        List<String> expected = IntStream.range(0, lines.size())
                .boxed()
                .flatMap(i -> Pattern.compile(" # ")
                        .splitAsStream(lines.get(i))
                        .skip(1)
                        .map(problem -> "line " + (i + 1) + ": .*" + Pattern.quote(problem)))
                .toList();

        String output = commands.fails("apply " + file);

        assertThat(expected).allSatisfy(problem -> assertThat(output).containsPattern(problem));
        assertThat(output.lines().filter(line -> line.matches(" *line \\d+: .*")))
                .hasSameSizeAs(expected);
        assertThat(commands.fails("export wrong")).contains("There is no application");
    }

    @Test
    void names_placements_and_keys_are_checked_independently() {
        assertProblems(HEADER + """
                bukets: # no such key
                spaces:
                  Bad: # a name has
                    kind: paxos
                    sharded: true # neither shards
                    home: mars # no node is in mars
                    port: high # is not a port
                    colour: red # no such key
                    sharded: true # is set twice
                  old:
                    kind: paxos # cannot be changed
                    port: high # is not a port
                buckets:
                  NO: # A bucket name
                    versioning: perhaps # is not
                role:
                  grant: [] # no such key
                  grants:
                    - read nothing x # is not ACTION
                    - [read] # is not ACTION
                """);
    }

    @Test
    void the_header_hides_nothing() {
        assertProblems("""
                name: Wrong # is not a name
                home: mars # no node is in mars
                survive: flood # is not one of
                spaces: {new: {kind: other}} # is not one of
                """);
    }

    @Test
    void a_wrong_home_hides_no_port_that_is_in_use() {
        assertProblems("""
                name: wrong
                home: mars # no node is in mars
                survive: none
                spaces: {new: {port: %d}} # is in use
                """.formatted(spacePort));
    }

    @Test
    void a_database_needs_postgresql() {
        assertProblems(HEADER + "databases: {orders: } # No node has PostgreSQL");
    }

    @Test
    void udp_and_tcp_ports_are_checked_separately() {
        assertProblems(HEADER + """
                gateway:
                  services: {dns: {endpoints: ['127.0.0.1:53']}}
                  listeners:
                    a: {address: '127.0.0.1:%1$d', protocol: tcp, service: dns}
                    b: {address: '127.0.0.1:%1$d', protocol: udp, service: dns}
                    c: {address: '127.0.0.1:%1$d', protocol: udp, service: dns} # is in use by gateway.listeners.b
                """.formatted(FreePorts.take(1)));
    }

    @Test
    void all_problems_of_a_route_are_named() {
        assertProblems(HEADER + """
                gateway:
                  listeners:
                    raw: # have no routes # http3 needs
                      protocol: tcp
                      http3: true
                      address: 127.0.0.1:0
                      colour: red # no such key
                  routes:
                    - name: nowhere # exactly one of
                      match: {colour: red} # no such key
                      timeout: soon # is not
                      retry: true # no such key
                    - rewrite: v2 # does not begin with a slash # cache has no effect
                      answer: {status: 200}
                      cache: true
                """);
    }

    @Test
    void all_problems_of_a_pipeline_and_a_target_are_named() {
        assertProblems(HEADER + """
                pipelines:
                  copy:
                    name: copy # its key is its name
                    parallelism: many # is not
                    sources:
                      a: # exactly one of
                        columns: {id: int}
                        start: never # is not
                        colour: red # no such key
                    sinks:
                      b: {from: c, topic: b} # there is no source or step c
                      d: {topic: d} # from: is missing
                scale:
                  web: # exactly one of
                    min: 3
                    max: 2 # at least min
                    interval: often # is not
                    colour: red # no such key
                """);
    }

    @Test
    void the_limits_of_the_cluster_count_the_resources_of_the_file() {
        assertProblems(HEADER + """
                spaces:
                  third:
                  fourth:
                  fifth: # spaces.max (4)
                databases:
                  First: # a name has
                  Second: # a name has # postgres.databases-max (1)
                scale:
                  first: {max: 1, process: {command: a}, colour: red} # no such key # autoscale.process.enabled
                  second: {max: 1, process: {command: a}} # autoscale.targets-max (1) # autoscale.process.enabled
                """);
    }

    @Test
    void a_pipeline_takes_no_survival_goal() {
        Path file = cluster.home().resolve("pipeline.yaml");
        Machine.disk().replace(file, Bytes.utf8("name: copy").array());

        assertThat(commands.fails("flow run --survive none " + file)).contains("remove --survive");
    }

    @Test
    void a_port_has_one_user() {
        assertProblems(HEADER + """
                spaces:
                  first: {port: %1$d, colour: red} # no such key
                  second: {port: %1$d} # is in use by spaces.first
                gateway:
                  listeners:
                    a: {address: '127.0.0.1:%1$d'} # is in use by spaces.first
                    b: {address: '127.0.0.1:%2$d'} # is in use
                    c: {address: '127.0.0.1:%3$d'} # is in use by postgres on n1
                """.formatted(FreePorts.take(1), spacePort, cluster.port(0, "postgres") + 1));
    }
}

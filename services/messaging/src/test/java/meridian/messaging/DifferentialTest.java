package meridian.messaging;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.testkit.FreePorts;
import meridian.testkit.SeededRandomness;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs seeded sessions of three clients against a node and against {@code nats-server}. */
@Tag("conformance")
class DifferentialTest {
    private static final int SESSIONS = 150;
    private static final int STEPS = 80;

    @Test
    void clients_receive_the_same_as_from_nats_server() throws IOException {
        Optional<Path> binary = Stream.of(System.getenv("PATH").split(":"))
                .map(folder -> Path.of(folder, "nats-server"))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(binary.isPresent() || System.getenv("CI") != null, "nats-server is not installed");
        int port = FreePorts.take(1);
        Process peer = new ProcessBuilder(
                        binary.orElseThrow().toString(), "-a", "127.0.0.1", "-p", Integer.toString(port))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (Nodes nodes = new Nodes("", "eu")) {
            await(true, () -> Assertions.catchThrowable(() -> new Wire(port).close()) == null);
            for (long seed = 0; seed < SESSIONS; seed++) {
                Iterator<String> expected = new Script(seed).run(port).iterator();
                for (String received : new Script(seed).run(nodes.port(0))) {
                    assertThat(received).as("seed %d", seed).isEqualTo(expected.next());
                }
            }
        } finally {
            peer.destroyForcibly();
        }
    }

    /** No two subscriptions share a queue group or match the inbox, because the choice among them is random. */
    private static final class Script {
        private final SeededRandomness random;
        private final String prefix;

        Script(long seed) {
            this.random = new SeededRandomness(seed);
            this.prefix = "s" + seed + ".";
        }

        List<String> run(int port) {
            List<Wire> clients = Stream.generate(() -> new Wire(port)).limit(3).toList();
            List<String> transcript = new ArrayList<>();
            for (Wire each : clients) {
                boolean headers = clients.indexOf(each) > 0;
                transcript.add(each.exchange(
                        "CONNECT {\"verbose\":%s,\"pedantic\":%s,\"echo\":%s,\"headers\":%s,\"no_responders\":%s}|SUB inbox 0|"
                                .formatted(flag(), flag(), flag(), headers, headers && flag())));
            }
            for (int step = 0; step < STEPS; step++) {
                int actor = random.nextInt(clients.size());
                String operation = operation(step, actor > 0);
                int cut = random.nextInt(operation.length());
                clients.get(actor).send(operation.substring(0, cut));
                transcript.add(actor + " " + operation.substring(0, operation.indexOf('|')) + " -> "
                        + sorted(clients.get(actor).exchange(operation.substring(cut))));
                clients.forEach(each -> transcript.add(sorted(each.exchange(""))));
            }
            clients.forEach(Wire::close);
            return transcript;
        }

        /** The order among the subscriptions that get the same message is not specified. */
        private static String sorted(String received) {
            // nats-server repeats an error about the subject if the payload arrives in two reads.
            return Stream.of(received.replaceFirst("^(-ERR 'Invalid Publish Subject'\\|)\\1", "$1")
                            .split("(?<=\\|)(?=H?MSG )"))
                    .sorted()
                    .collect(Collectors.joining());
        }

        private boolean flag() {
            return random.nextInt(2) == 0;
        }

        private String subject(String tokens) {
            return prefix
                    + Stream.generate(() -> random.pick(List.of(tokens.split(",", -1))))
                            .limit(1L + random.nextInt(3))
                            .collect(Collectors.joining("."));
        }

        private String operation(int step, boolean headers) {
            int sid = 1 + random.nextInt(8);
            String target = subject("a,a,a,a,b,b,b,a*,*,>,") + (flag() ? " inbox" : "");
            String payload = "x".repeat(random.pick(List.of(0, 1, 9, 10, 100, 100, 100, 20_000)));
            return switch (random.nextInt(8)) {
                case 0, 1 ->
                    random.pick(List.of("SUB ", "sub\t")) + subject("a,a,b,a*,*,*,*,>,>,")
                            + (flag() ? " q" + step : " ") + " " + sid + "|";
                case 2 -> "UNSUB " + sid + (flag() ? " " + random.nextInt(5) : "") + "|";
                case 3, 4 ->
                    headers
                            ? "HPUB " + target + " 18 " + (18 + payload.length()) + "|NATS/1.0|k: v||" + payload + "|"
                            : "PONG|";
                default -> Wire.pub(target, payload);
            };
        }
    }
}

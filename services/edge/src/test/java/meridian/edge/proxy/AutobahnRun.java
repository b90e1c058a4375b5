package meridian.edge.proxy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.edge.Gateway;

/**
 * Runs the Autobahn suite against a WebSocket server behind the gateway, and prints what each case came to. It takes some
 * minutes and two large jars, so it runs on demand: {@code docs/explanation/edge-conformance.md} says how.
 */
final class AutobahnRun {
    private AutobahnRun() {}

    /** @param arguments the jars of the suite and of Jython, and which cases, or none for all */
    public static void main(String... arguments) throws IOException, InterruptedException {
        Path reports = Files.createTempDirectory("autobahn");
        String cases = arguments.length > 1 ? "['" + arguments[1] + "']" : "['*']";
        try (WebSocketEcho echo = new WebSocketEcho();
                Gateway gateway = Gateways.to(echo.address())) {
            int port = gateway.address("web").getPort();
            Path java = Path.of(System.getProperty("java.home"), "bin", "java");
            List<String> command = List.of(
                    java.toString(), "-cp", arguments[0], "org.python.util.jython", "-c", script(reports, port, cases));
            System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
        }
    }

    /** What the suite calls success: not strict is where the specification leaves a choice. */
    private static String script(Path reports, int port, String cases) {
        return """
            import sys, json
            sys.argv = ['wstest']
            from autobahntestsuite import wstest
            wstest.start({'mode': 'fuzzingclient'}, {
                'options': {'failByDrop': False}, 'outdir': '%1$s', 'enable-ssl': False,
                'servers': [{'agent': 'edge', 'url': 'ws://127.0.0.1:%2$d/', 'options': {'version': 18}}],
                'cases': %3$s, 'exclude-cases': ['9.*', '12.*', '13.*'], 'exclude-agent-cases': {}})
            results = json.load(open('%1$s/index.json'))['edge']
            count = {}
            for case in sorted(results, key=lambda name: [int(part) for part in name.split('.')]):
                verdict = results[case]['behavior'] + ', closing ' + results[case]['behaviorClose']
                count[verdict] = count.get(verdict, 0) + 1
                if verdict != 'OK, closing OK':
                    print case, verdict
            print len(results), 'cases:', count
            """.formatted(reports, port, cases);
    }
}

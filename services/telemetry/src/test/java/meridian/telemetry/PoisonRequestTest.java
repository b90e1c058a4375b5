package meridian.telemetry;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("node")
@Tag("long")
class PoisonRequestTest {
    /** The heap of this worker is too small for a request with a million spans. */
    @AutoClose
    private final Observed node = new Observed(1, true, "worker-memory: 450MiB");

    /** The shell that deletes the files of a worker has the worker's name in its command line too. */
    private static boolean isJava(ProcessHandle process) {
        return process.info().command().orElse("").endsWith("/java");
    }

    @Test
    void a_request_that_ends_the_worker_twice_is_dropped_and_those_around_it_are_stored() {
        node.apply("shop", "");
        String spans = "{\"resourceSpans\": [{\"scopeSpans\": [{\"spans\": [" + "{},".repeat(990_000) + "{}]}]}]}";
        // While the worker starts for the first request, the others are collected in one segment.
        node.send("shop", "logs", Observed.log("first"));
        await("a worker", node::workers, all -> !all.isEmpty());
        node.send("shop", "logs", Observed.log("before"));
        node.send("shop", "traces", spans);
        node.send("shop", "logs", Observed.log("after"));

        Set<ProcessHandle> workers = new HashSet<>();
        await(
                "the second segment",
                () -> {
                    node.workers().stream().filter(PoisonRequestTest::isJava).forEach(workers::add);
                    return node.objects("shop");
                },
                parts -> parts.size() > 1 || workers.size() > 3);
        assertThat(workers).hasSize(3);
        await(List.of("after", "before", "first"), () -> node.logs("shop"));
    }
}

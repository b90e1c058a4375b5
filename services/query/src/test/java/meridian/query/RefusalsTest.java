package meridian.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.analysis.Task;
import meridian.api.Api;
import meridian.base.Bytes;
import meridian.command.ApiCall;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The status tells a client whether to repeat a query. */
@Tag("process")
class RefusalsTest {
    @AutoClose
    private final Analysis node = new Analysis("");

    private final Api api = node.cluster.node(0).api();

    private CompletableFuture<AdminResponse> run() {
        Bytes body = Bytes.wrap(Json.encode(
                new QueryApi.Query("select sum(sleep_ms(1)::int) from range(999999999)", Task.ResultFormat.CSV, 0)));
        AdminRequest request = new AdminRequest(
                "POST", ApiCall.PREFIX + "queries/run", "", body, Map.of(), "127.0.0.1", false, Optional.empty());
        return api.respond(request, Caller.OWNER);
    }

    @Test
    void too_many_open_queries_are_429() {
        List<CompletableFuture<AdminResponse>> started =
                Stream.generate(this::run).limit(40).toList();

        assertThat(started.stream().map(CompletableFuture::join))
                .filteredOn(response -> response.body().toUtf8().contains("Too many queries are open"))
                .extracting(AdminResponse::status)
                .containsOnly(429);
    }

    @Test
    void a_node_that_is_stopping_responds_with_503() {
        node.cluster.stop(0);
        AdminResponse response = run().join();

        assertThat(response.status()).as(response.body().toUtf8()).isEqualTo(503);
    }
}

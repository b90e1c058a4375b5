package meridian.flow;

import static meridian.testkit.Await.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.terminal.ComponentContract;
import meridian.testcluster.Http;
import meridian.testkit.Await;
import org.junit.jupiter.api.Tag;

/** A write is a webhook request, and a read looks for it in the pipeline's output. */
@Tag("long")
class FlowContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new FlowComponent();
    }

    @Override
    protected List<Component<?>> dependencies() {
        return Pipelines.DEPENDENCIES;
    }

    @Override
    protected String settings() {
        return Pipelines.settings("");
    }

    @Override
    protected void prepare(ClusterCommands commands) {
        Pipelines flow = new Pipelines(cluster());
        flow.run(
                "{name: copy, checkpoint: 1s, sources: {web: {webhook: {}, columns: {k: string, v: string}}}, sinks: {copy: {from: web, keys: {prefix: copy/}, key: k}}}");
    }

    @Override
    protected void resumeAfterRestore(ClusterCommands commands) {
        Await.until(
                "the topics are restored",
                Duration.ofMinutes(5),
                () -> !cluster().node(0).restore().isPending());
        commands.done("flow resume --no-wait copy");
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("pipelines/copy", """
                spaces: {copies: {}}
                pipelines:
                  copy:
                    checkpoint: 1s
                    sources: {web: {webhook: {}, columns: {k: string, v: string}}}
                    sinks: {copy: {from: web, keys: {space: copies, prefix: copy/}, key: k}}
                """));
    }

    @Override
    protected void prepareRestricted() {
        new Pipelines(cluster()).awaitStatus("copy", "is running");
    }

    @Override
    protected void writeRestricted(int node, String value) {
        super.writeRestricted(node, value);
        commands().until("kv get --space copies --prefix copy/", value.substring(0, 100));
    }

    @Override
    protected List<String> grants() {
        return List.of("write copy --on flow");
    }

    @Override
    protected String revocationError() {
        return "(?i)token|denied";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8(
                        "POST /copy/web HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n7ffffff0\r\n")
                .array();
    }

    @Override
    protected ComponentContract.Client connect(int port, Optional<String> token) {
        return new ComponentContract.Client() {
            @Override
            public void write(String key, String value) {
                HttpResponse<String> response = Http.post(
                        port,
                        "/copy/web" + token.map("?token="::concat).orElse(""),
                        Json.object().put("k", key).put("v", value).toString());
                if (response.statusCode() != 200) {
                    throw new IllegalStateException(response.body());
                }
            }

            @Override
            public Optional<String> read(String key) {
                String row = await(
                        key + " to be delivered",
                        () -> new ClusterCommands(cluster()).run("kv get copy/" + key),
                        text -> text.contains("\"v\""));
                return Optional.of(row.substring(row.indexOf("\"v\":\"") + 5, row.lastIndexOf('"')));
            }
        };
    }
}

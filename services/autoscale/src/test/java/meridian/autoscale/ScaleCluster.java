package meridian.autoscale;

import static meridian.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.cache.CacheComponent;
import meridian.command.HttpJson;
import meridian.edge.GatewayComponent;
import meridian.kafka.KafkaComponent;
import meridian.registry.RegistryComponent;
import meridian.run.InstanceStatus;
import meridian.server.Json;
import meridian.terminal.ClusterCommands;
import meridian.testcluster.Http;
import meridian.testcluster.TestCluster;

/** A cluster with the process driver, whose gateways send all requests to the service "shop". */
final class ScaleCluster implements AutoCloseable {
    /** Keys of a target that follows its load without delay. */
    static final String QUICK = "interval: 100ms, window: 500ms, idle-timeout: 1s, scale-down: {stabilization: 500ms}";

    final TestCluster cluster;
    final ClusterCommands commands;

    ScaleCluster(String endpoints, String... regions) {
        this.cluster = TestCluster.inRegions(regions)
                .with(ClusterCommands.REQUIRED)
                .with(
                        new KafkaComponent(),
                        new CacheComponent(),
                        new RegistryComponent(),
                        new GatewayComponent(),
                        new AutoscaleComponent())
                .settings("""
                        cluster: {dead-after: 3s}
                        edge: {key: gateway}
                        autoscale: {process: {enabled: true, instances-max: 3, first-port: 10000, last-port: 10999}, endpoints: {%s}}
                        """.formatted(endpoints))
                .start();
        this.commands = new ClusterCommands(cluster);
        gateway("");
    }

    void gateway(String hold) {
        commands.pipe("", "kv", "put", "gateway", """
                listeners: {web: {address: "127.0.0.1:0"}}
                services: {shop: {discover: {by: registry, name: shop}, hold: {%s}}}
                routes: [{service: shop}]
                """.formatted(hold));
    }

    int gatewayPort(int node) {
        return await(
                "the gateway listens",
                () -> HttpJson.get(
                                "http://127.0.0.1:" + cluster.port(node, "metrics") + "/api/edge/status",
                                Duration.ofSeconds(10))
                        .orElse(Json.object())
                        .at("/listeners/web")
                        .asInt(),
                port -> port > 0);
    }

    /** A POST, which the gateway does not retry once an instance has received it. */
    CompletableFuture<HttpResponse<String>> request(int node, int millis) {
        int port = gatewayPort(node);
        return CompletableFuture.supplyAsync(() -> Http.post(port, "/" + millis, "body"), Thread::startVirtualThread);
    }

    /** The keys {@code command} and {@code sandbox}. */
    static String java(Class<?> main, String arguments, Path... writable) {
        return "command: ['%s/bin/java', -Xmx64m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -cp, '%s', %s, %s], sandbox: {read: ['%s'], write: %s}"
                .formatted(
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        main.getName(),
                        arguments,
                        String.join(
                                "', '", System.getProperty("java.class.path").split(":")),
                        List.of(writable));
    }

    static String app(String version) {
        return "process: {" + java(ExampleApp.class, "$(PORT), " + version) + ", health: /0}";
    }

    static void pause(long millis) {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, millis, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Writes the file of the target "shop". */
    Path file(String... keys) {
        Path file = cluster.home().resolve("shop.yaml");
        Machine.disk()
                .replace(
                        file,
                        Bytes.utf8("{name: shop,\n" + String.join(",\n", keys) + "}")
                                .array());
        return file;
    }

    void apply(String... keys) {
        commands.done("scale apply " + file(keys));
    }

    /** In its first region. */
    ScaleApi.Details show() {
        JsonNode item =
                Json.decode(Bytes.utf8(commands.done("scale show shop -o json")).array(), JsonNode.class);
        return Json.MAPPER.convertValue(item.at("/status/regions/0"), ScaleApi.Details.class);
    }

    List<InstanceStatus> instances() {
        return show().live().instances();
    }

    /** @param state a regular expression, which may go on with the reason */
    void awaitSize(int size, String state) {
        commands.until("scale list", " " + size + " +" + size + " +" + state);
    }

    void reset() {
        commands.run("scale delete shop");
        commands.until("status", "autoscale +idle");
    }

    @Override
    public void close() {
        cluster.close();
    }
}

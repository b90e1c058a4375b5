package meridian.bench.registry;

import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.MeridianSystem;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.process.ProcessUsage;

/** One server with its data on disk, on a core of its own. */
record RegistryServer(String name, Address http, Address dns, ChildProcess process) {
    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int START_SECONDS_MAX = 120;

    static RegistryServer meridian(Path home, Path folder) {
        List<Address> ports = FreePorts.find(5);
        Path config = Folders.write(folder.resolve("node.yaml"), """
            node: {id: n1, data: meridian}
            registry: {listen: "%s", dns-listen: "%s"}
            client: {listen: "%s"}
            peer: {listen: "%s"}
            metrics: {listen: "%s"}
            kafka: {startup: never}
            cache: {startup: never}
            messaging: {startup: never}
            zookeeper: {startup: never}
            files: {startup: never}
            flow: {startup: never}
            """.formatted(
                        ports.get(0), ports.get(1), ports.get(2), ports.get(3), ports.get(4)));
        return start(
                MeridianSystem.NAME,
                ports,
                folder,
                List.of(home.resolve("meridian").toString(), "up", "--foreground", "--config", config.toString()));
    }

    static RegistryServer consul(Path folder) {
        List<Address> ports = FreePorts.find(4);
        Path binary = Binaries.find("consul", Binaries.searchPath())
                .orElseThrow(() -> new BenchFailure("consul is not on the path; conda-forge has it."));
        return start(
                "consul",
                ports,
                folder,
                List.of(
                        binary.toString(),
                        "agent",
                        "-server",
                        "-bootstrap",
                        "-bind=127.0.0.1",
                        "-log-level=err",
                        "-data-dir=" + folder.resolve("consul"),
                        "-hcl=disable_update_check=true",
                        "-hcl=limits {http_max_conns_per_client=5000}",
                        "-hcl=ports {http=%d, dns=%d, server=%d, serf_lan=%d, serf_wan=-1}"
                                .formatted(
                                        ports.get(0).port(),
                                        ports.get(1).port(),
                                        ports.get(2).port(),
                                        ports.get(3).port())));
    }

    private static RegistryServer start(String name, List<Address> ports, Path folder, List<String> command) {
        return new RegistryServer(
                name,
                ports.get(0),
                ports.get(1),
                ChildProcess.start(
                        Cores.ofServer(command),
                        _ -> true,
                        Map.of("MERIDIAN_JAVA_OPTIONS", "-Xmx640m"),
                        folder.resolve(name + ".log")));
    }

    void awaitReady() {
        for (int second = 0; second < START_SECONDS_MAX; second++) {
            process.requireAliveFor(Duration.ofSeconds(1));
            if (send("PUT", "kv/ready", "")
                    .handle((_, failure) -> failure == null)
                    .join()) {
                return;
            }
        }
        throw new BenchFailure(name + " did not start.");
    }

    CompletableFuture<HttpResponse<String>> send(String method, String path, String body) {
        return CLIENT.sendAsync(
                        HttpRequest.newBuilder(URI.create(url(path)))
                                .method(method, HttpRequest.BodyPublishers.ofString(body))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> {
                    if (response.statusCode() != HttpURLConnection.HTTP_OK) {
                        throw new BenchFailure(name + " failed a request: " + response.body());
                    }
                    return response;
                });
    }

    String url(String path) {
        return "http://" + http + "/v1/" + path;
    }

    /** Through the catalog, with one check. Ten instances share a node. */
    CompletableFuture<?> register(String service, int number, String tag) {
        return send("PUT", "catalog/register", """
            {"Node": "node%d", "Address": "10.1.0.1", "Check": {"Name": "check%2$d", "ServiceID": "i%2$d", "Status": "passing"},
             "Service": {"ID": "i%2$d", "Service": "%3$s", "Address": "10.0.%4$d.%5$d", "Port": 80, "Tags": ["%6$s"], "Meta": {"version": "1"}}}
            """.formatted(
                        number / 10, number, service, number / 256, number % 256, tag));
    }

    double residentMebibytes() {
        return ProcessUsage.of(List.of(process.id())).residentBytes() / (double) (1 << 20);
    }
}

package meridian.bench.edge;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.MeridianSystem;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Cores;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;
import meridian.bench.process.ProcessUsage;

/** A running HTTP cache on the gateway's core, with 32 MiB for responses and otherwise its defaults. */
record CachingProxy(String name, Address address, ChildProcess process) implements AutoCloseable {
    static final String VARNISH = "varnish";
    static final int MEMORY_MIB = 32;

    private static final Duration START_MAX = Duration.ofMinutes(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    static CachingProxy meridian(Path home, Address origin, Path folder) {
        return start(MeridianSystem.NAME, folder, listen -> {
            Path config = Folders.write(folder.resolve("edge.yaml"), """
                    listeners: {web: {address: "%s"}}
                    services: {origin: {endpoints: ["%s"]}}
                    routes: [{service: origin, cache: true}]
                    cache: {memory: %dMiB}
                    """.formatted(listen, origin, MEMORY_MIB));
            return List.of(home.resolve("meridian").toString(), "edge", "run", "--config", config.toString());
        });
    }

    static CachingProxy varnish(Address origin, Path folder) {
        String binary = Binaries.installed("varnishd", VARNISH).toString();
        return start(
                VARNISH,
                folder,
                listen -> List.of(
                        binary,
                        "-F",
                        "-j",
                        "none",
                        "-n",
                        folder.resolve(VARNISH).toString(),
                        "-a",
                        listen.toString(),
                        "-b",
                        origin.toString(),
                        "-s",
                        "malloc," + MEMORY_MIB + "m"));
    }

    /** It has no memory cache, and serves its files from the page cache. */
    static CachingProxy nginx(Address origin, Path folder) {
        return start(
                NginxGateway.NAME,
                folder,
                listen -> Nginx.installed().command("""
                sendfile on; tcp_nopush on; open_file_cache max=1000;
                proxy_cache_path %s/cache keys_zone=cache:8m max_size=%dm;
                server {
                  listen %s backlog=4096;
                  location / { proxy_pass http://%s; proxy_http_version 1.1; proxy_cache cache; proxy_cache_lock on; }
                }
                """.formatted(folder, MEMORY_MIB, listen, origin), folder));
    }

    private static CachingProxy start(String name, Path folder, Function<Address, List<String>> command) {
        Address listen = FreePorts.find(1).getFirst();
        CachingProxy proxy = new CachingProxy(
                name,
                listen,
                ChildProcess.start(
                        Cores.ofServer(command.apply(listen)), _ -> true, Map.of(), folder.resolve(name + ".log")));
        Ticker ticker = Machine.ticker();
        for (long begin = ticker.nanos(); !proxy.responds(); LockSupport.parkNanos(POLL_INTERVAL.toNanos())) {
            proxy.process.requireAlive();
            if (ticker.since(begin).compareTo(START_MAX) > 0) {
                proxy.close();
                throw new BenchFailure(name + " did not start.");
            }
        }
        return proxy;
    }

    private boolean responds() {
        try {
            get("/1/probe");
            return true;
        } catch (BenchFailure _) {
            return false;
        }
    }

    String url(String path) {
        return "http://" + address + path;
    }

    /** On a persistent connection. */
    void get(String path) {
        try (InputStream body = URI.create(url(path)).toURL().openStream()) {
            body.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new BenchFailure(name + " failed a request: " + e.getMessage(), e);
        }
    }

    /** Of all its processes. */
    ProcessUsage usage() {
        ProcessHandle main = ProcessHandle.of(process.id()).orElseThrow();
        return ProcessUsage.of(Stream.concat(Stream.of(main), main.descendants())
                .map(ProcessHandle::pid)
                .toList());
    }

    @Override
    public void close() {
        process.close();
    }
}

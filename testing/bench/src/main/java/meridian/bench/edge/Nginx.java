package meridian.bench.edge;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import meridian.bench.Lines;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;

/** The installed nginx, which is a gateway here and also the origin behind all gateways. */
record Nginx(Path binary) {
    private static final Duration VERSION_WAIT_MAX = Duration.ofSeconds(10);
    private static final String VERSION_PREFIX = "nginx version: nginx/";

    static Nginx installed() {
        return new Nginx(Binaries.installed("nginx", "nginx-light"));
    }

    String version() {
        Stream<String> reported = ChildProcess.output(List.of(binary.toString(), "-v"), VERSION_WAIT_MAX);
        return Lines.behind(VERSION_PREFIX, reported).orElse("unknown");
    }

    /**
     * The command for one worker that never closes a connection by itself and has no access log.
     *
     * @param http the content of the http block
     */
    List<String> command(String http, Path folder) {
        Path settings = Folders.write(
                folder.resolve("nginx.conf"), """
                daemon off;
                worker_processes 1;
                user %1$s;
                pid %2$s/nginx.pid;
                error_log stderr;
                events { worker_connections 15000; }
                http {
                  access_log off;
                  keepalive_requests 1000000000;
                  keepalive_timeout 1h;
                  client_body_temp_path %2$s/body;
                  proxy_temp_path %2$s/proxy;
                  fastcgi_temp_path %2$s/fastcgi;
                  uwsgi_temp_path %2$s/uwsgi;
                  scgi_temp_path %2$s/scgi;
                %3$s}
                """.formatted(System.getProperty("user.name"), folder, http.indent(2)));
        return List.of(binary.toString(), "-p", folder.toString(), "-c", settings.toString());
    }
}

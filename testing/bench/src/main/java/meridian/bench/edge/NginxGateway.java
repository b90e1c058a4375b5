package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import meridian.base.Address;

/** nginx with one worker. Out of the box it would open a connection to the origin for each request. */
record NginxGateway(Nginx nginx) implements Gateway {
    static final String NAME = "nginx";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public String version() {
        return nginx.version();
    }

    @Override
    public boolean onJvm() {
        return false;
    }

    @Override
    public List<String> command(Address listen, Origin origin, Certificate certificate, Path folder) {
        return nginx.command(settings(listen, origin, certificate), folder);
    }

    /** Without the limit on its temporary files it would write large responses to disk, which no other gateway does. */
    private static String settings(Address listen, Origin origin, Certificate certificate) {
        return """
                upstream origin { server %s; keepalive 256; keepalive_requests 1000000000; }
                upstream calls { server %s; keepalive 256; keepalive_requests 1000000000; }
                server {
                  listen %s backlog=4096;
                  listen %s ssl http2;
                  listen %s http2;
                  ssl_certificate %s;
                  ssl_certificate_key %s;
                  ssl_protocols TLSv1.3;
                  location / {
                    proxy_pass http://origin;
                    proxy_http_version 1.1;
                    proxy_set_header Connection "";
                    proxy_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
                    proxy_set_header X-Forwarded-Proto $scheme;
                    proxy_set_header X-Forwarded-Host $host;
                    proxy_set_header X-Request-Id $request_id;
                    proxy_max_temp_file_size 0;
                  }
                  location %s {
                    grpc_pass grpc://calls;
                    grpc_set_header X-Forwarded-For $proxy_add_x_forwarded_for;
                    grpc_set_header X-Forwarded-Proto $scheme;
                    grpc_set_header X-Forwarded-Host $host;
                    grpc_set_header X-Request-Id $request_id;
                  }
                }
                """.formatted(
                        origin.address(),
                        origin.calls(),
                        listen,
                        ListenerKind.SAFE.of(listen),
                        ListenerKind.HTTP2.of(listen),
                        certificate.certificate(),
                        certificate.key(),
                        Origin.SERVICE);
    }
}

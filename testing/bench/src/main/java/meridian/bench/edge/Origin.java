package meridian.bench.edge;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;
import meridian.bench.process.FreePorts;

/**
 * The server behind the gateways: an nginx with files of fixed sizes.
 *
 * @param address where it speaks HTTP/1.1
 * @param calls where it speaks HTTP/2 without encryption, for gRPC
 */
record Origin(Address address, Address calls, ChildProcess process) implements AutoCloseable {
    static final String SMALL = "/1k";
    static final String LARGE = "/1m";

    /** A gRPC method that responds to any message with a fixed one and the status OK. */
    static final String SERVICE = "/bench.Echo/";

    static final String METHOD = SERVICE + "Call";

    /** One message of five bytes: not compressed, its length, and a field with the text "abc". */
    static final String FRAME = "\0\0\0\0\5\12\3abc";

    static Origin start(Nginx nginx, Path folder) {
        List<Address> free = FreePorts.find(2);
        Path files = Folders.create(folder.resolve("files"));
        Folders.write(files.resolve(SMALL.substring(1)), "x".repeat(1 << 10));
        Folders.write(files.resolve(LARGE.substring(1)), "x".repeat(1 << 20));
        Folders.write(Folders.create(files.resolve(SERVICE.replace("/", ""))).resolve("Call"), FRAME);
        List<String> command = nginx.command(settings(free.get(0), free.get(1), files), folder);
        Path log = folder.resolve("origin.log");
        return new Origin(free.get(0), free.get(1), ChildProcess.start(command, _ -> true, Map.of(), log));
    }

    /** nginx refuses to post to a file, which is where the error page comes in: the same file, with another status. */
    private static String settings(Address address, Address calls, Path files) {
        return """
                root %s;
                default_type text/plain;
                sendfile on;
                tcp_nopush on;
                open_file_cache max=10;
                server { listen %s backlog=4096; }
                server {
                  listen %s http2;
                  location %s {
                    default_type application/grpc;
                    add_trailer grpc-status 0;
                    error_page 405 =200 $uri;
                  }
                }
                """.formatted(files, address, calls, SERVICE);
    }

    @Override
    public void close() {
        process.close();
    }
}

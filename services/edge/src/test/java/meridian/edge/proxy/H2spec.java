package meridian.edge.proxy;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;

/** The h2spec HTTP/2 conformance suite: a Linux x86 binary from the jar of a Maven plugin. */
final class H2spec {
    private static final String PACKED = "/h2spec/2.2.0/h2spec_linux_amd64.tar.gz";
    private static final int BLOCK = 512;
    private static final int SIZE_AT = 124;
    private static final int SIZE_LENGTH = 11;

    private final Path program;

    private H2spec(Path program) {
        this.program = program;
    }

    static boolean runsHere() {
        return System.getProperty("os.name").equals("Linux")
                && System.getProperty("os.arch").equals("amd64");
    }

    /** The archive has one file: a header block with its length, then its bytes. */
    static H2spec unpack(Path folder) throws IOException {
        Path program = folder.resolve("h2spec");
        InputStream packed = Objects.requireNonNull(H2spec.class.getResourceAsStream(PACKED), PACKED);
        try (DataInputStream in = new DataInputStream(new GZIPInputStream(packed))) {
            byte[] entry = in.readNBytes(BLOCK);
            int size = Integer.parseInt(new String(entry, SIZE_AT, SIZE_LENGTH, StandardCharsets.US_ASCII), 8);
            Files.write(program, in.readNBytes(size));
        }
        if (!program.toFile().setExecutable(true)) {
            throw new IOException(program + " cannot be made executable");
        }
        return new H2spec(program);
    }

    /** Its whole output, with the number of passed cases near the end. */
    String run(int port, String... options) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(program.toString(), "-h", "127.0.0.1", "-p", "" + port, "-S", "-o", "1"));
        command.addAll(List.of(options));
        Process run = new ProcessBuilder(command).redirectErrorStream(true).start();
        run.getOutputStream().close();
        return new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}

package meridian.server;

import java.io.File;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import meridian.server.sandbox.Sandbox;

/** A JVM on the node's class path, which talks to the node by {@link PipeRpc}. */
public final class ChildJvm {
    /** A server may have two threads for each connection. */
    public static final int TASKS_MAX = 10_000;

    private static final long DIRECT_BYTES_MAX = 256 << 20;

    /** Classes, compiled code, stacks and the buffers of native compression libraries. */
    private static final long OVERHEAD_BYTES_MAX = 512 << 20;

    /** Above it the serial collector would pause for too long. */
    private static final long SERIAL_HEAP_BYTES_MAX = 2L << 30;

    /** The node's options that the process gets too. */
    private static final List<String> INHERITED = List.of(
            "-Djava.library.path=",
            "-XX:TieredStopAtLevel=",
            "-XX:MaxInlineLevel=",
            "-XX:FreqInlineSize=",
            "-XX:InlineSmallCode=");

    private ChildJvm() {}

    /** Returns the command of a child JVM. Its sandbox gets access to Java, the node's libraries and a temporary folder. */
    public static List<String> command(Sandbox sandbox, long heapBytes, List<String> options, Class<?> main) {
        Stream.of("java.home", "java.class.path", "meridian.build")
                .flatMap(property -> Stream.of(System.getProperty(property, "").split(File.pathSeparator)))
                .filter(path -> !path.isEmpty())
                .map(Path::of)
                .forEach(sandbox::read);
        return command(
                heapBytes,
                Stream.concat(inFolder(sandbox.temporaryFolder()).stream(), options.stream())
                        .toList(),
                main);
    }

    /** Returns the options that keep a JVM from writing elsewhere. */
    public static List<String> inFolder(Path temporary) {
        return List.of(
                "-Djava.io.tmpdir=" + temporary,
                "-Duser.home=" + temporary,
                "-XX:ErrorFile=" + temporary.resolve("crash.log"));
    }

    public static List<String> command(long heapBytes, List<String> options, Class<?> main) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms" + Math.min(heapBytes, 64 << 20),
                "-Xmx" + heapBytes,
                "-XX:MaxDirectMemorySize=" + DIRECT_BYTES_MAX,
                heapBytes > SERIAL_HEAP_BYTES_MAX ? "-XX:+UseG1GC" : "-XX:+UseSerialGC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseCompactObjectHeaders",
                // Otherwise an AOT cache contains machine code for the processor that has made it.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-AOTAdapterCaching",
                // Standard output is the pipe to the node.
                "-XX:+DisplayVMOutputToStderr",
                "-Xlog:disable",
                "-Xlog:all=warning,aot*=error:stderr",
                // It is killed after its shutdown, and would leave this file behind.
                "-XX:+PerfDisableSharedMem",
                "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir"),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> INHERITED.stream().anyMatch(option::startsWith))
                .forEach(command::add);
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        return command;
    }

    public static long memoryBytesMax(long heapBytes) {
        return heapBytes + heapBytes / 8 + DIRECT_BYTES_MAX + OVERHEAD_BYTES_MAX;
    }

    /** For the child's main method. Other output goes to standard error from then on. */
    public static PipeRpc connectToNode() {
        CarrierGuard.start();
        PipeRpc node = new PipeRpc(System.out);
        System.setOut(System.err);
        RemoteKey.connect(node);
        return node;
    }
}

package meridian.bench.files;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import meridian.base.Address;
import meridian.bench.BenchFailure;
import meridian.bench.Lines;
import meridian.bench.Members;
import meridian.bench.RunningSystem;
import meridian.bench.SystemUnderTest;
import meridian.bench.process.Binaries;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.FreePorts;

/** One MinIO server with one drive. */
record MinioSystem(Path binary) implements SystemUnderTest {
    static final String NAME = "minio";

    private static final Map<String, String> SETTINGS = Map.of(
            "MINIO_ROOT_USER",
            "meridian",
            "MINIO_ROOT_PASSWORD",
            "meridian",
            "MINIO_BROWSER",
            "off",
            "MINIO_UPDATE",
            "off");

    static MinioSystem installed() {
        return new MinioSystem(Binaries.find(NAME, Binaries.searchPath())
                .orElseThrow(
                        () -> new BenchFailure("minio is not on the PATH: install minio-server from conda-forge.")));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean onJvm() {
        return false;
    }

    @Override
    public String version() {
        return Lines.behind(
                        "minio version ",
                        ChildProcess.output(List.of(binary.toString(), "--version"), Duration.ofSeconds(30)))
                .orElse("unknown");
    }

    @Override
    public RunningSystem start(Path folder) {
        List<Address> listen = FreePorts.find(1);
        List<String> command = List.of(
                binary.toString(),
                "server",
                "--address=" + listen.getFirst(),
                folder.resolve("data").toString());
        return Members.start(
                listen, _ -> ChildProcess.start(command, _ -> true, SETTINGS, folder.resolve("minio.log")));
    }
}

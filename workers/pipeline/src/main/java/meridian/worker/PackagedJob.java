package meridian.worker;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import meridian.base.Machine;
import meridian.pipeline.WorkerApi;
import meridian.server.Json;
import meridian.worker.engine.JobJar;
import meridian.worker.job.Compiler;
import meridian.worker.storage.Storage;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/** The main class of the jar that {@code flow package} writes. It runs in the JobManager or the client of another party's Flink. */
public final class PackagedJob {
    private static final String LAUNCH = "meridian/launch.json";
    private static final String MODELS = "meridian/models/";

    private PackagedJob() {}

    static void write(WorkerApi.Launch launch) throws IOException {
        Map<String, byte[]> files = new HashMap<>(Map.of(LAUNCH, Json.encode(launch)));
        launch.definition()
                .models()
                .forEach((name, file) -> files.put(MODELS + name, Machine.disk().read(new File(file).toPath())));
        Path jar = new Path(Storage.ofAttempt(launch.attempt()), WorkerApi.JOB_JAR);
        JobJar.write(launch.definition(), files, jar.getFileSystem().create(jar, FileSystem.WriteMode.OVERWRITE));
    }

    public static void main(String[] arguments) throws Exception {
        WorkerApi.Launch launch = Json.MAPPER.readValue(resource(LAUNCH), WorkerApi.Launch.class);
        Map<String, String> models = new HashMap<>();
        try {
            for (String name : launch.definition().models().keySet()) {
                models.put(
                        name,
                        Files.write(Files.createTempFile("model", ".zip"), resource(MODELS + name))
                                .toString());
            }
            Compiler.executePackaged(
                    new WorkerApi.Definition(launch.definition().text(), List.of(), models), launch);
        } finally {
            models.values().forEach(file -> new File(file).delete());
        }
    }

    private static byte[] resource(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(
                PackagedJob.class.getResourceAsStream("/" + name),
                name + " is missing: use the jar of `meridian flow package`")) {
            return in.readAllBytes();
        }
    }
}

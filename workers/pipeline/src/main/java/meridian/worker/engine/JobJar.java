package meridian.worker.engine;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.model.ModelFile;
import meridian.pipeline.Input;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.WorkerApi;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** Writes the jar that runs a pipeline on Apache's distribution of Flink: our classes for Java 17, and the libraries that it lacks. */
public final class JobJar {
    /** {@code workers/assemble} puts it beside the other jars. */
    private static final String OWN_CLASSES = "meridian-java17.jar";

    private static final String PROVIDED =
            "meridian-|flink-(?!connector-kafka|parquet)|janino|commons-compiler|frocksdb|scala-|kryo|minlog|reflectasm|objenesis|logback|slf4j";
    private static final String PARQUET = "flink-parquet|parquet-|hadoop-";
    private static final String MODELS = "tribuo-|olcut-|libsvm";
    private static final String SCHEMAS = "avro-|wire-|okio-|kotlin-|proto-google-";
    private static final String CAPTURE = "debezium-|connect-|antlr|mysql-binlog";

    private static final String SERVICES = "META-INF/services/";
    private static final Pattern SKIPPED =
            Pattern.compile("module-info.class|META-INF/(versions/.*|INDEX.LIST|[^/]*\\.(MF|SF|RSA|DSA|EC))");

    private JobJar() {}

    /** @param files further entries, by name */
    public static void write(WorkerApi.Definition definition, Map<String, byte[]> files, OutputStream out)
            throws IOException {
        try (ZipArchiveOutputStream jar = new ZipArchiveOutputStream(new BufferedOutputStream(out))) {
            put(
                    jar,
                    JarFile.MANIFEST_NAME,
                    Bytes.utf8("Manifest-Version: 1.0\nMain-Class: meridian.worker.PackagedJob\n")
                            .array());
            Set<String> names = new HashSet<>(files.keySet());
            Map<String, String> services = new TreeMap<>();
            for (Path library : libraries(definition)) {
                copy(library, jar, names, services);
            }
            Map<String, byte[]> rest = new TreeMap<>(files);
            services.forEach(
                    (name, providers) -> rest.put(name, Bytes.utf8(providers).array()));
            for (Map.Entry<String, byte[]> each : rest.entrySet()) {
                put(jar, each.getKey(), each.getValue());
            }
        }
    }

    /** Leaves out the large libraries that the pipeline does not use. */
    private static List<Path> libraries(WorkerApi.Definition definition) {
        Pipeline pipeline = PipelineFile.parse(definition.text()).pipeline();
        Collection<Input> inputs = pipeline.inputs().values();
        boolean hasFiles = inputs.stream().anyMatch(Input.Files.class::isInstance)
                || pipeline.sinks().values().stream().anyMatch(sink -> sink.output() instanceof Output.Files);
        Pattern unused = Pattern.compile(PROVIDED
                + (hasFiles ? "" : "|" + PARQUET)
                + (pipeline.schemas().isEmpty() ? "|" + SCHEMAS : "")
                + (definition.models().isEmpty() ? "|" + MODELS : "")
                + (definition.models().values().stream().map(Path::of).anyMatch(ModelFile::isOnnx)
                        ? ""
                        : "|onnxruntime")
                + (inputs.stream().anyMatch(Input.Capture.class::isInstance) ? "" : "|" + CAPTURE));
        List<Path> classPath = Stream.of(System.getProperty("java.class.path").split(":"))
                .map(Path::of)
                .toList();
        return Stream.of(
                        Stream.of(classPath.getFirst().resolveSibling(OWN_CLASSES)),
                        classPath.stream()
                                .filter(jar ->
                                        !unused.matcher(jar.toFile().getName()).lookingAt()),
                        definition.jars().stream().map(Path::of))
                .flatMap(jars -> jars)
                .toList();
    }

    /** Copies entries without compressing them again. As on a class path, the first of a name counts, and the providers of services add up. */
    private static void copy(Path library, ZipArchiveOutputStream jar, Set<String> names, Map<String, String> services)
            throws IOException {
        try (ZipFile zip = ZipFile.builder().setPath(library).get()) {
            for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
                String name = entry.getName();
                if (name.startsWith(SERVICES) && !entry.isDirectory()) {
                    services.merge(
                            name,
                            Bytes.wrap(zip.getInputStream(entry).readAllBytes()).toUtf8() + "\n",
                            String::concat);
                } else if (!SKIPPED.matcher(name).matches() && names.add(name)) {
                    jar.addRawArchiveEntry(entry, zip.getRawInputStream(entry));
                }
            }
        }
    }

    private static void put(ZipArchiveOutputStream jar, String name, byte[] content) throws IOException {
        jar.putArchiveEntry(new ZipArchiveEntry(name));
        jar.write(content);
        jar.closeArchiveEntry();
    }
}

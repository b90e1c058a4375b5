package meridian.model;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import meridian.analysis.ModelCard;
import meridian.base.Bytes;
import meridian.server.Json;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;
import org.tribuo.Model;

/** A model as a ZIP file. Tribuo loads the classes that its files name, so these files must not come from users. */
public final class ModelFile {
    private static final int BYTES_MAX = 32 << 20;
    private static final String SCHEMA = "schema.json";
    private static final String TRIBUO = "model.tribuo";
    private static final String ONNX = "model.onnx";

    private ModelFile() {}

    public static boolean isOnnx(Path file) {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return zip.getEntry(ONNX) != null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static Scorer read(byte[] file) {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(file))) {
            if (zip.getNextEntry().getName().equals(ONNX)) {
                return OnnxModel.open(zip.readAllBytes());
            }
            TribuoModel.Schema schema = Json.MAPPER.readValue(zip.readAllBytes(), TribuoModel.Schema.class);
            zip.getNextEntry();
            return new TribuoModel<>(schema, Model.deserializeFromStream(zip));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks a user's ONNX file, and scores one row with it. */
    public static ModelSearch.Trained importOnnx(Path file) throws IOException {
        requireSize(Files.size(file));
        byte[] onnx = OnnxModel.sanitize(Files.readAllBytes(file));
        try (Scorer model = OnnxModel.open(onnx)) {
            model.apply(Collections.<@Nullable String>nCopies(model.inputs().size(), "0"));
            return new ModelSearch.Trained(
                    new ModelCard(
                            ModelCard.ModelType.ONNX, "", 0, 0, 0, model.inputs(), List.of(), List.of(), List.of()),
                    zip(List.of(Map.entry(ONNX, onnx))));
        }
    }

    static Bytes write(TribuoModel<?> model) {
        try {
            return zip(List.of(
                    Map.entry(SCHEMA, Json.MAPPER.writeValueAsBytes(model.schema)),
                    Map.entry(TRIBUO, model.model.serialize().toByteArray())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes zip(List<Map.Entry<String, byte[]>> entries) throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(file)) {
            for (var entry : entries) {
                requireSize(entry.getValue().length);
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue());
            }
        }
        return Bytes.wrap(file.toByteArray());
    }

    private static void requireSize(long bytes) {
        if (bytes > BYTES_MAX) {
            throw new Refusal(REFUSED, "The model exceeds " + (BYTES_MAX >> 20) + " MiB.");
        }
    }
}

package meridian.model;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import ai.onnx.proto.OnnxMl;
import ai.onnxruntime.NodeInfo;
import ai.onnxruntime.OnnxJavaType;
import ai.onnxruntime.OnnxTensor;
import ai.onnxruntime.OnnxValue;
import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import ai.onnxruntime.TensorInfo;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.Message;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import meridian.analysis.ModelCard;
import meridian.base.Machine;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** A model in ONNX format whose inputs are rows. It scores one row at a time, so that a score does not depend on the batch. */
record OnnxModel(OrtSession session, Map<String, TensorInfo> tensors, List<ModelCard.Input> inputs) implements Scorer {
    private static final int WIDTH_MAX = 1000;
    private static final Set<String> DOMAINS = Set.of("", "ai.onnx", "ai.onnx.ml");
    private static final OrtEnvironment RUNTIME = withoutTelemetry();

    /** External tensors and the runtime's own operators can read local files. Unknown fields are dropped, since they cannot be checked. */
    static byte[] sanitize(byte[] file) {
        try {
            OnnxMl.ModelProto model =
                    DiscardUnknownFieldsParser.wrap(OnnxMl.ModelProto.parser()).parseFrom(file).toBuilder()
                            // Metadata can configure the runtime, and a name could forge the signature of its other
                            // file format.
                            .clearMetadataProps()
                            .setProducerName("meridian")
                            .build();
            check(model);
            return model.toByteArray();
        } catch (IOException e) {
            throw new Refusal(INVALID, "The file is not in ONNX format.", e);
        }
    }

    private static void check(Object field) {
        switch (field) {
            case OnnxMl.TensorProto tensor
            when tensor.getExternalDataCount() > 0 ->
                throw new Refusal(INVALID, "ONNX models with external data are not allowed.");
            case OnnxMl.NodeProto node
            when !DOMAINS.contains(node.getDomain()) ->
                throw new Refusal(INVALID, "Operators of the domain " + node.getDomain() + " are not allowed.");
            case Message message -> message.getAllFields().values().forEach(OnnxModel::check);
            case List<?> repeated -> repeated.forEach(OnnxModel::check);
            default -> {}
        }
    }

    /** The runtime would send telemetry to its vendor. Its API can only disable that after it has started. */
    @SuppressWarnings("restricted") // Java has no other way to set a variable of its own process.
    private static OrtEnvironment withoutTelemetry() {
        if (Machine.variable("ORT_DISABLE_TELEMETRY").isPresent()) {
            return OrtEnvironment.getEnvironment();
        }
        Refusal.unless(
                Runtime.version().feature() >= 22,
                REFUSED,
                "ONNX models need the environment variable ORT_DISABLE_TELEMETRY=1 in the processes of the Flink cluster.");
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setenv"),
                            FunctionDescriptor.ofVoid(ValueLayout.ADDRESS, ValueLayout.ADDRESS, ValueLayout.JAVA_INT))
                    .invoke(arena.allocateFrom("ORT_DISABLE_TELEMETRY"), arena.allocateFrom("1"), 1);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
        return OrtEnvironment.getEnvironment();
    }

    static OnnxModel open(byte[] onnx) {
        try (OrtSession.SessionOptions options = new OrtSession.SessionOptions()) {

            options.setIntraOpNumThreads(1);
            options.addConfigEntry("session.load_model_format", "ONNX");
            OrtSession session = RUNTIME.createSession(onnx, options);
            Map<String, TensorInfo> tensors = new LinkedHashMap<>();
            List<ModelCard.Input> inputs = new ArrayList<>();
            for (NodeInfo input : session.getInputInfo().values()) {
                if (!(input.getInfo() instanceof TensorInfo tensor)
                        || tensor.getShape().length != 2
                        || tensor.getShape()[1] < 1
                        || tensor.getShape()[1] > WIDTH_MAX) {
                    session.close();
                    throw new Refusal(
                            INVALID,
                            "The input \"" + input.getName() + "\" must have the shape [rows, columns], with up to "
                                    + WIDTH_MAX + " columns.");
                }
                tensors.put(input.getName(), tensor);
                long width = tensor.getShape()[1];
                LongStream.range(0, width)
                        .forEach(i -> inputs.add(new ModelCard.Input(
                                input.getName() + (width == 1 ? "" : "[" + i + "]"),
                                tensor.type != OnnxJavaType.STRING,
                                0)));
            }
            return new OnnxModel(session, tensors, inputs);
        } catch (OrtException e) {
            throw new Refusal(REFUSED, "Failed to load the ONNX model: " + e.getMessage(), e);
        }
    }

    @Override
    public Result apply(List<@Nullable String> values) {
        Map<String, OnnxTensor> row = new HashMap<>();
        try {
            int from = 0;
            for (var input : tensors.entrySet()) {
                int to = from + (int) input.getValue().getShape()[1];
                row.put(
                        input.getKey(),
                        OnnxTensor.createTensor(
                                RUNTIME, matrix(input.getKey(), input.getValue().type, values.subList(from, to))));
                from = to;
            }
            try (OrtSession.Result outputs = session.run(row)) {
                return result(outputs);
            }
        } catch (OrtException e) {
            throw new Refusal(REFUSED, "The ONNX model failed: " + e.getMessage(), e);
        } finally {
            OnnxValue.close(row);
        }
    }

    private static Object matrix(String name, OnnxJavaType type, List<@Nullable String> values) {
        Object matrix = Array.newInstance(type.clazz, 1, values.size());
        for (int i = 0; i < values.size(); i++) {
            String text = values.get(i);
            Array.set(
                    Array.get(matrix, 0),
                    i,
                    switch (type) {
                        case STRING -> Objects.requireNonNullElse(text, "");
                        case FLOAT -> (float) Encoder.number(name, text);
                        case DOUBLE -> Encoder.number(name, text);
                        case INT64 -> (long) Encoder.number(name, text);
                        default ->
                            throw new Refusal(
                                    INVALID,
                                    "The input \"" + name + "\" must be of the type float, double, int64 or string.");
                    });
        }
        return matrix;
    }

    /** The last output has the scores. A classifier of scikit-learn has its label before them. */
    private static Result result(OrtSession.Result outputs) throws OrtException {
        List<Object> last = flatten(outputs.get(outputs.size() - 1).getValue());
        if (last.isEmpty() || !(last.getFirst() instanceof Number)) {
            throw new Refusal(INVALID, "The last output of the ONNX model must be numeric.");
        }
        List<Double> scores =
                last.stream().map(each -> ((Number) each).doubleValue()).toList();
        Double highest = Collections.max(scores);
        Object label = outputs.size() > 1
                ? flatten(outputs.get(0).getValue()).getFirst()
                : scores.size() == 1 ? last.getFirst() : (Object) scores.indexOf(highest);
        return new Result(scores.size() == 2 ? scores.getLast() : highest, label.toString());
    }

    private static List<Object> flatten(Object value) throws OrtException {
        List<Object> all = new ArrayList<>();
        if (value instanceof List<?> sequence) {
            all.addAll(flatten(sequence.toArray()));
        } else if (value instanceof OnnxValue element) {
            try (element) {
                all.addAll(flatten(element.getValue()));
            }
        } else if (value instanceof Map<?, ?> byClass) {
            all.addAll(new TreeMap<Object, Object>(byClass).values());
        } else if (value.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                all.addAll(flatten(Array.get(value, i)));
            }
        } else {
            all.add(value);
        }
        return all;
    }

    @Override
    public void close() {
        try {
            session.close();
        } catch (OrtException e) {
            throw new IllegalStateException(e);
        }
    }
}

package meridian.worker.job;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import meridian.base.Machine;
import meridian.model.ModelFile;
import meridian.model.Scorer;
import meridian.worker.common.PipelineException;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.DataTypeFactory;
import org.apache.flink.table.functions.ScalarFunction;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.inference.CallContext;
import org.apache.flink.table.types.inference.TypeInference;
import org.jspecify.annotations.Nullable;

/** {@code score} and {@code predict} in Flink SQL. It carries the models' files, so it also works on an external cluster. */
public final class ModelFunction extends ScalarFunction {
    private final Scorer.Function function;
    private final Map<String, byte[]> files = new TreeMap<>();
    private transient @Nullable Map<String, Scorer> loaded;

    ModelFunction(Scorer.Function function, Map<String, String> models) {
        this.function = function;
        models.forEach((name, file) -> files.put(name, Machine.disk().read(Path.of(file))));
    }

    @Override
    public TypeInference getTypeInference(DataTypeFactory types) {
        return TypeInference.newBuilder().outputTypeStrategy(this::resultType).build();
    }

    private Optional<DataType> resultType(CallContext call) {
        int arguments = call.getArgumentDataTypes().size();
        String name = arguments > 0 && call.isArgumentLiteral(0)
                ? call.getArgumentValue(0, String.class).orElse("")
                : "";
        if (!files.containsKey(name)) {
            throw new PipelineException(function.usage());
        }
        model(name).requireArguments(name, arguments - 1);
        return Optional.of(function == Scorer.Function.SCORE ? DataTypes.DOUBLE() : DataTypes.STRING());
    }

    public Object eval(String name, @Nullable Object... values) {
        return function.apply(model(name), Arrays.asList(values));
    }

    private Scorer model(String name) {
        if (loaded == null) {
            loaded = new HashMap<>();
        }
        return loaded.computeIfAbsent(name, _ -> ModelFile.read(Objects.requireNonNull(files.get(name))));
    }

    @Override
    public void close() {
        Optional.ofNullable(loaded).ifPresent(models -> models.values().forEach(Scorer::close));
        loaded = null;
    }
}

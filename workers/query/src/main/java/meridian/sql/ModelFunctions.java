package meridian.sql;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import meridian.base.Machine;
import meridian.model.ModelFile;
import meridian.model.Scorer;
import org.duckdb.DuckDBColumnType;

/** {@code score} and {@code predict} in one instance of DuckDB. */
final class ModelFunctions implements AutoCloseable {
    private final DuckDb database;
    private final Map<String, Scorer> models = new ConcurrentHashMap<>();
    private final Set<Integer> arities = new TreeSet<>();

    ModelFunctions(DuckDb database) {
        this.database = database;
    }

    /** DuckDB does not cast to text implicitly, so a macro for each number of arguments does. */
    void define(UserQuery.ModelUse use, Path file) {
        models.computeIfAbsent(use.name(), _ -> ModelFile.read(Machine.disk().read(file)))
                .requireArguments(use.name(), use.values());
        if (!arities.add(use.values() + 1)) {
            return;
        }
        for (Scorer.Function function : Scorer.Function.values()) {
            String name = function.sqlName();
            if (arities.size() == 1) {
                database.define(
                        "_" + name,
                        function == Scorer.Function.SCORE ? DuckDBColumnType.DOUBLE : DuckDBColumnType.VARCHAR,
                        values -> function.apply(
                                Objects.requireNonNull(models.get(values.getFirst()), function::usage),
                                values.subList(1, values.size())));
            }
            database.execute("CREATE OR REPLACE MACRO " + name
                    + arities.stream()
                            .map(arity -> arguments(arity, "") + " AS _" + name + arguments(arity, "::VARCHAR"))
                            .collect(Collectors.joining(", ")));
        }
    }

    private static String arguments(int count, String suffix) {
        return IntStream.range(0, count).mapToObj(i -> "_a" + i + suffix).collect(Collectors.joining(", ", "(", ")"));
    }

    @Override
    public void close() {
        models.values().forEach(Scorer::close);
        // The driver keeps its functions.
        models.clear();
    }
}

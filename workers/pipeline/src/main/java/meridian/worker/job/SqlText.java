package meridian.worker.job;

import static org.apache.flink.sql.parser.impl.FlinkSqlParserImplConstants.BACK_QUOTED_IDENTIFIER;
import static org.apache.flink.sql.parser.impl.FlinkSqlParserImplConstants.EOF;
import static org.apache.flink.sql.parser.impl.FlinkSqlParserImplConstants.UNICODE_QUOTED_IDENTIFIER;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import meridian.pipeline.Pipeline;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Progress;
import meridian.worker.common.PipelineException;
import org.apache.calcite.sql.parser.SqlAbstractParserImpl;
import org.apache.flink.sql.parser.impl.FlinkSqlParserImpl;
import org.apache.flink.sql.parser.impl.Token;
import org.apache.flink.sql.parser.impl.TokenMgrError;

/**
 * A user's SQL, as Flink's own lexer splits it. It is checked before it is planned, because the planner initializes the
 * classes that types name, and copies identifiers into generated code.
 */
final class SqlText {
    private static final Set<String> CLASS_LOADING = Set.of("RAW(", "STRUCTURED<", "LEGACY(", "OBJECT_OF(");
    private static final Set<String> CLAUSES = Set.of("SELECT", "FROM", "WHERE", "BY", "ON", "(");

    /** Identifiers are unquoted. */
    private final List<String> words = new ArrayList<>();

    private SqlText(String sql) {
        FlinkSqlParserImpl lexer = new FlinkSqlParserImpl(new StringReader(sql));
        lexer.switchTo(SqlAbstractParserImpl.LexicalState.BTID);
        try {
            for (Token token = lexer.getNextToken(); token.kind != EOF; token = lexer.getNextToken()) {
                add(token);
            }
        } catch (TokenMgrError e) {
            throw new PipelineException("Invalid SQL", e);
        }
    }

    /** Checks all SQL of a file, and returns the tables from which each step selects. */
    static Map<String, List<String>> check(PipelineFile file) {
        FileErrors errors = new FileErrors(file);
        Pipeline pipeline = file.pipeline();
        BiConsumer<String, Map<String, String>> types = (part, columns) ->
                columns.forEach((name, type) -> errors.at(part + ".columns." + name, () -> expression(type)));
        pipeline.sources().forEach((name, source) -> {
            types.accept(Progress.source(name), source.columns());
            source.require().forEach(sql -> errors.at(Progress.source(name) + ".require", () -> requirement(sql)));
        });
        pipeline.lookups().forEach((name, lookup) -> types.accept(Progress.lookup(name), lookup.columns()));
        pipeline.sinks()
                .forEach((name, sink) -> sink.where()
                        .ifPresent(sql -> errors.at(Progress.sink(name) + ".where", () -> expression(sql))));
        Map<String, List<String>> inputs = new HashMap<>();
        Stream.concat(pipeline.sources().keySet().stream(), pipeline.lookups().keySet().stream())
                .forEach(name -> inputs.put(name, List.of()));
        pipeline.steps()
                .forEach((name, sql) -> inputs.put(
                        name, errors.at("steps." + name, () -> query(sql)).inputs(inputs.keySet())));
        return inputs;
    }

    private static SqlText query(String sql) {
        SqlText text = new SqlText(sql);
        if (text.words.isEmpty() || !text.words.getFirst().matches("(?i)SELECT|WITH|VALUES|TABLE|\\(")) {
            throw new PipelineException("A step must be one query, beginning with SELECT or WITH");
        }
        return text;
    }

    /** A condition or a type. */
    private static String expression(String sql) {
        if (new SqlText(sql).words.stream().anyMatch(word -> word.matches("(?i)SELECT|OVER"))) {
            throw new PipelineException("A condition cannot contain a query or a window; use a step");
        }
        return sql;
    }

    /** A failed cast would stop the pipeline at that record, with an error that quotes the value before it is masked. */
    private static String requirement(String sql) {
        if (new SqlText(sql).words.stream().anyMatch("CAST"::equalsIgnoreCase)) {
            throw new PipelineException("Use TRY_CAST instead of CAST, so that an invalid value is rejected");
        }
        return expression(sql);
    }

    private void add(Token token) {
        boolean quoted = token.kind == BACK_QUOTED_IDENTIFIER;
        String word = quoted ? token.image.substring(1, token.image.length() - 1) : token.image;
        String previous = words.isEmpty() ? "" : words.getLast().toUpperCase(Locale.ROOT);
        String at = "At line " + token.beginLine + ", column " + token.beginColumn + ": ";
        if (CLASS_LOADING.contains(previous + word)) {
            throw new PipelineException(at + previous + " is not allowed, because it loads Java classes");
        }
        if ((previous + word).equals("PIVOT(")) {
            throw new PipelineException(at + "PIVOT is not allowed, because it turns literals into names");
        }
        if (token.kind == UNICODE_QUOTED_IDENTIFIER
                || word.startsWith("$")
                || (quoted && !word.matches("[\\p{L}\\p{N}_$ -]+"))) {
            throw new PipelineException(at + "the name " + token.image
                    + " is not allowed; use letters, digits, underscores, dashes and spaces");
        }
        words.add(word);
    }

    /** Those of these tables that it selects from. */
    private List<String> inputs(Set<String> tables) {
        Set<String> inputs = new LinkedHashSet<>();
        String clause = "";
        for (int i = 1; i < words.size(); i++) {
            String previous = words.get(i - 1).toUpperCase(Locale.ROOT);
            clause = CLAUSES.contains(previous) ? previous : clause;
            if (tables.contains(words.get(i))
                    && (previous.matches("FROM|JOIN|TABLE") || (previous.equals(",") && clause.equals("FROM")))) {
                inputs.add(words.get(i));
            }
        }
        return List.copyOf(inputs);
    }
}

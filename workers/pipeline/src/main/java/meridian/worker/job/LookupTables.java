package meridian.worker.job;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.pipeline.Input;
import meridian.pipeline.Lookup;
import meridian.pipeline.Progress;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.PipelineException;
import meridian.worker.connect.RowLookup;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.connector.source.lookup.PartialCachingLookupProvider;
import org.apache.flink.table.connector.source.lookup.cache.DefaultLookupCache;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.functions.LookupFunction;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Gives the planner the tables of {@code lookups}. Their definitions have no options, so that no error can quote a secret. */
public record LookupTables(Map<String, DynamicTableSource> sources) implements Module, DynamicTableSourceFactory {
    private static final int CACHED_KEYS_MAX = 10_000;

    static LookupTables of(JobBuilder job) {
        LookupTables lookups = new LookupTables(new HashMap<>());
        job.tables.loadModule(lookups.factoryIdentifier(), lookups);
        return lookups;
    }

    Table create(JobBuilder job, String name, Lookup lookup, List<Column> columns) {
        RecordParser parser = new RecordParser(columns, List.of(), Optional.empty());
        sources.put(name, new LookupTable(name, lookup, parser, job.storage.environment()));
        job.tables.createTemporaryTable(
                Compiler.quote(name),
                TableDescriptor.forConnector(factoryIdentifier())
                        .schema(Schema.newBuilder()
                                .fromRowDataType(DataTypes.of(parser.columnType()))
                                .build())
                        .build());
        return job.tables.from(Compiler.quote(name));
    }

    @Override
    public Optional<DynamicTableSourceFactory> getTableSourceFactory() {
        return Optional.of(this);
    }

    @Override
    public DynamicTableSource createDynamicTableSource(DynamicTableFactory.Context context) {
        return Objects.requireNonNull(sources.get(context.getObjectIdentifier().getObjectName()));
    }

    @Override
    public String factoryIdentifier() {
        return "lookups";
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    private record LookupTable(String name, Lookup lookup, RecordParser parser, WorkerApi.Environment environment)
            implements LookupTableSource {
        @Override
        public LookupTableSource.LookupRuntimeProvider getLookupRuntimeProvider(
                LookupTableSource.LookupContext context) {
            RowType key = new RowType(Stream.of(context.getKeys())
                    .map(path -> parser.columnType().getFields().get(path[0]))
                    .toList());
            LookupFunction function = new Join(
                    RowLookup.of(name, lookup, key.getFieldNames(), environment),
                    new Rows.Json(key),
                    lookup.input() instanceof Input.Keys
                            ? new Rows.Json(parser.columnType(), key.getFieldNames())
                            : null,
                    parser,
                    name);
            return lookup.cache().isZero()
                    ? LookupFunctionProvider.of(function)
                    : PartialCachingLookupProvider.of(
                            function,
                            DefaultLookupCache.newBuilder()
                                    .expireAfterWrite(lookup.cache())
                                    .maximumSize(CACHED_KEYS_MAX)
                                    .build());
        }

        @Override
        public DynamicTableSource copy() {
            return this;
        }

        @Override
        public String asSummaryString() {
            return name;
        }
    }

    /** Generated code calls it. */
    public static final class Join extends LookupFunction {
        private final RowLookup rows;
        private final Rows.Json keys;

        /** The store compares only the key itself, so this selects the joined columns of a match, to be compared here. */
        private final Rows.@Nullable Json joined;

        private final RecordParser parser;
        private final String name;

        Join(RowLookup rows, Rows.Json keys, Rows.@Nullable Json joined, RecordParser parser, String name) {
            this.rows = rows;
            this.keys = keys;
            this.joined = joined;
            this.parser = parser;
            this.name = name;
        }

        @Override
        public Collection<RowData> lookup(RowData key) throws IOException {
            byte[] wanted = keys.serialize(key);
            return rows.find(wanted).stream()
                    .map(this::typed)
                    .filter(row -> joined == null || Arrays.equals(joined.serialize(row), wanted))
                    .toList();
        }

        private RowData typed(byte[] json) {
            GenericRowData row = (GenericRowData) parser.parse(json, StringData.fromString(name), 0, false);
            int columns = parser.columnType().getFieldCount();
            if (!row.isNullAt(columns + RecordParser.RULE)) {
                throw new PipelineException(
                        Progress.lookup(name) + ": " + row.getString(columns + RecordParser.REASON));
            }
            return GenericRowData.of(
                    IntStream.range(0, columns).mapToObj(row::getField).toArray());
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}

package meridian.sql;

import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import meridian.analysis.QueryWorkerApi;
import meridian.analysis.ResultTable;
import meridian.base.Bytes;
import meridian.server.Refusal;

/** Objects as a table. Folders such as {@code day=2026-01-01} are columns, and those that a filter excludes are not fetched. */
final class ObjectTable {
    private static final Pattern EXTENSION =
            Pattern.compile("(?i)\\.(parquet|csv|tsv|json|jsonl|ndjson)(\\.gz|\\.zst)?$");
    private static final Pattern PARTITION = Pattern.compile("/(\\w{1,63})=([^/]{0,150})(?=/)");
    private static final Pattern UNSAFE = Pattern.compile("[^\\w.%-]");
    private static final String NULLS = "|NULL|__HIVE_DEFAULT_PARTITION__";

    private final Session session;
    private final QueryWorkerApi.Reference source;
    private final List<String> urls;

    ObjectTable(Session session, QueryWorkerApi.Reference source) {
        this.session = session;
        this.source = source;
        this.urls = List.of(session.context.call(QueryWorkerApi.LIST, source));
    }

    /** All objects, as the argument of a reader. */
    String files() {
        return fetch(urls, partitionColumns());
    }

    String table(Filter filter) {
        String reader = reader();
        Set<String> partitions = partitionColumns();
        List<ResultTable.Column> stored = partitions.isEmpty()
                ? List.of()
                : session.database.columns(reader + "(" + fetch(urls.subList(0, 1), Set.of()) + ")");
        Map<String, String> fromFolders = new LinkedHashMap<>();
        List<String> needed = new ArrayList<>(urls);
        for (String name : partitions) {
            Set<String> values = urls.stream()
                    .map(url -> partitions(url).getOrDefault(name, ""))
                    .filter(value -> !value.matches(NULLS))
                    .collect(Collectors.toSet());
            // Pipelines store the exact value in the files, and replace some characters by underscores in the folder's
            // name.
            Optional<ResultTable.Column> exact = stored.stream()
                    .filter(column -> column.name().equalsIgnoreCase(name))
                    .findFirst();
            ResultTable.Column column = exact.orElseGet(() -> new ResultTable.Column(name, typeOf(values)));
            if (exact.isEmpty()) {
                fromFolders.put(name, column.type());
            }
            if (column.isInteger() || column.type().matches("VARCHAR|DATE")) {
                Set<String> excluded = filter.excluded(
                        session.database,
                        column,
                        values.stream()
                                .filter(value -> !value.contains("%") && (exact.isEmpty() || !value.contains("_")))
                                .toList());
                // The first and the last object are kept for their columns.
                needed.removeIf(url -> !url.equals(urls.getFirst())
                        && !url.equals(urls.getLast())
                        && excluded.contains(partitions(url).get(name)));
            }
        }
        // With types from a sample, later numbers could be rounded.
        return "%s(%s, union_by_name = %s, %s%s)"
                .formatted(
                        reader,
                        fetch(needed, fromFolders.keySet()),
                        needed.size() > 1,
                        reader.equals("read_parquet") ? "" : "sample_size = -1, ",
                        fromFolders.isEmpty()
                                ? "hive_partitioning = false"
                                : "hive_types = " + DuckDb.struct(fromFolders));
    }

    private String reader() {
        List<String> readers = urls.stream()
                .map(ObjectTable::extension)
                .map(extension -> extension.contains("parquet")
                        ? "read_parquet"
                        : extension.contains("json") ? "read_json" : extension.isEmpty() ? "" : "read_csv")
                .distinct()
                .toList();
        if (readers.size() > 1 || readers.getFirst().isEmpty()) {
            throw new Refusal(
                    REFUSED,
                    "The objects' names do not show one format. Use a pattern such as **/*.csv, or read_parquet, read_csv or read_json.");
        }
        return readers.getFirst();
    }

    private static String extension(String url) {
        Matcher extension = EXTENSION.matcher(url);
        return extension.find() ? extension.group().toLowerCase(Locale.ROOT) : "";
    }

    private static Map<String, String> partitions(String url) {
        Map<String, String> values = new LinkedHashMap<>();
        PARTITION.matcher(url).results().forEach(folder -> values.put(folder.group(1), folder.group(2)));
        return values;
    }

    /** Those that all objects have. */
    private Set<String> partitionColumns() {
        Set<String> common = partitions(urls.getFirst()).keySet();
        urls.forEach(url -> common.retainAll(partitions(url).keySet()));
        return common;
    }

    private static String typeOf(Set<String> values) {
        return values.stream().allMatch(value -> value.matches("0|-?[1-9]\\d{0,17}"))
                ? "BIGINT"
                : values.stream().allMatch(value -> value.matches("\\d{4}-\\d\\d-\\d\\d")) ? "DATE" : "VARCHAR";
    }

    /** Only the values of partitions go into local paths, and they are encoded. */
    private String fetch(List<String> objects, Set<String> columns) {
        List<Path> files = new ArrayList<>();
        for (String url : objects) {
            session.context.report(new QueryWorkerApi.Stage("fetching objects", 100 * files.size() / objects.size()));
            String folders = columns.stream()
                    .map(name -> name + "="
                            + UNSAFE.matcher(partitions(url).getOrDefault(name, ""))
                                    .replaceAll(character -> HexFormat.of()
                                            .withPrefix("%")
                                            .formatHex(Bytes.utf8(character.group())
                                                    .array()))
                            + "/")
                    .collect(Collectors.joining());
            files.add(session.link(
                    session.context.call(QueryWorkerApi.FETCH, new QueryWorkerApi.Reference(source.via(), url)),
                    folders + "data" + extension(url),
                    url));
        }
        return DuckDb.list(files);
    }
}

package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.cluster.ResourceId;
import meridian.deploy.state.Release;
import meridian.pipeline.Progress;
import meridian.query.QueryApi;
import meridian.server.ApplicationText;
import meridian.server.Json;
import meridian.store.KeyValue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Checks that the data and messages of earlier versions stay readable. The samples are in the resource folder {@code formats}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StoredFormatsTest {
    private static final Set<Class<?>> NEVER_ENCODED = Set.of(Caller.Node.class, Caller.Owner.class);

    private final StoredTypes types;

    private record Sample(String name, String content) {}

    StoredFormatsTest() throws IOException, ReflectiveOperationException {
        types = new StoredTypes();
    }

    private static List<Sample> samples(String file) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/formats", file)).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .map(words -> new Sample(words[0], words[1]))
                .toList();
    }

    /** Reads a sample, and writes it again. */
    private JsonNode rewrite(Sample sample) throws IOException {
        return Json.read(Json.encode(decode(sample)));
    }

    private Object decode(Sample sample) {
        return Json.decode(
                Bytes.utf8(sample.content).array(),
                Objects.requireNonNull(types.json.get(sample.name), sample.name + " is not stored"));
    }

    @Test
    void every_value_in_a_json_sample_is_kept() throws IOException {
        for (Sample sample : samples("json.txt")) {
            assertKept(sample.name, Json.read(sample.content), rewrite(sample));
        }
    }

    private static void assertKept(String path, JsonNode old, JsonNode current) {
        if (old.isObject()) {
            old.forEachEntry((name, value) -> assertKept(path + "." + name, value, current.path(name)));
        } else if (old.isArray()) {
            IntStream.range(0, old.size()).forEach(i -> assertKept(path + "." + i, old.get(i), current.path(i)));
        } else {
            assertThat(current.toString()).as(path).isEqualTo(old.toString());
        }
    }

    @Test
    void every_json_field_and_enum_constant_has_a_sample() throws IOException {
        Set<String> needed = new TreeSet<>(types.json.keySet());
        Set<String> found = new HashSet<>();
        types.json.forEach((name, type) -> Stream.ofNullable(type.getEnumConstants())
                .flatMap(Stream::of)
                .forEach(constant -> needed.add(name + " " + Json.tree(constant))));
        for (Sample sample : samples("json.txt")) {
            found.addAll(List.of(sample.name, sample.name + " " + sample.content));
            rewrite(sample).forEachEntry((field, _) -> needed.add(sample.name + "." + field));
            Json.read(sample.content).forEachEntry((field, _) -> found.add(sample.name + "." + field));
        }
        needed.removeAll(found);
        assertThat(needed).as("add lines to formats/json.txt for these").isEmpty();
    }

    @Test
    void no_row_of_the_system_state_can_have_the_text_of_an_application() {
        assertThat(StoredTypes.partsOf(Progress[].class)).contains(ApplicationText.class);
        assertThat(types.rows).contains(Release.class, QueryApi.View.class);

        assertThat(types.rows)
                .as("all regions store these rows: keep the text in StoredTexts, or fetch it on request")
                .noneMatch(row -> StoredTypes.partsOf(row).contains(ApplicationText.class));
    }

    @Test
    void every_binary_decoder_has_samples_and_reads_them_as_before() throws Exception {
        Set<String> needed = new TreeSet<>(types.decoders.keySet());
        types.decoders
                .values()
                .forEach(decoder -> Stream.ofNullable(decoder.getReturnType().getPermittedSubclasses())
                        .flatMap(Stream::of)
                        .filter(type -> type.isRecord() && !NEVER_ENCODED.contains(type))
                        .forEach(type -> needed.add(type.getName())));
        for (Sample sample : samples("binary.txt")) {
            String[] inputAndResult = sample.content.split(" ", 2);
            Method decoder = Objects.requireNonNull(types.decoders.get(sample.name), sample.name + " is not a decoder");
            Object result = invoke(decoder, inputAndResult[0]);
            assertThat(describe(result)).as(sample.name).isEqualTo(inputAndResult[1]);
            needed.remove(sample.name);
            needed.remove(result.getClass().getName());
        }
        assertThat(needed).as("add lines to formats/binary.txt for these").isEmpty();
    }

    /** This also covers the readers that need more than bytes, and so cannot be given a sample. */
    @Test
    void the_fields_that_each_class_reads_are_recorded() throws IOException {
        assertThat(types.reads.entrySet().stream().map(each -> new Sample(each.getKey(), each.getValue())))
                .as("update formats/reads.txt, once old data stays readable")
                .containsExactlyInAnyOrderElementsOf(samples("reads.txt"));
    }

    static Object invoke(Method decoder, String input) throws ReflectiveOperationException {
        Iterator<byte[]> values =
                Stream.of(input.split(",", -1)).map(HexFormat.of()::parseHex).iterator();
        decoder.setAccessible(true);
        return decoder.invoke(
                null,
                Stream.of(decoder.getParameterTypes())
                        .map(type -> switch (type.getSimpleName()) {
                            case "ByteReader" -> new ByteReader(values.next());
                            case "Bytes" -> Bytes.wrap(values.next());
                            case "KeyValue" ->
                                new KeyValue(Bytes.wrap(values.next()), Bytes.wrap(values.next()), 1, 2, 3, 0);
                            default -> values.next();
                        })
                        .toArray());
    }

    /** Unlike {@code toString}, it shows the content of arrays and secrets, and sorts sets and maps. */
    static String describe(@Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case byte[] bytes -> "0x" + HexFormat.of().formatHex(bytes);
            case Bytes bytes -> describe(bytes.array());
            case Optional<?> optional -> describe(optional.orElse(null));
            case Map<?, ?> map -> describe(map.entrySet());
            case Map.Entry<?, ?> entry -> describe(entry.getKey()) + "=" + describe(entry.getValue());
            case Set<?> set ->
                set.stream().map(StoredFormatsTest::describe).sorted().toList().toString();
            case Collection<?> items ->
                items.stream().map(StoredFormatsTest::describe).toList().toString();
            case Object[] items -> describe(Arrays.asList(items));
            case Enum<?> constant -> constant.name();
            case ResourceId id -> describe(id.toString());
            case Object own when own.getClass().isHidden() -> "function";
            case Object own
            when own.getClass().getName().startsWith("meridian.") ->
                own.getClass().getSimpleName()
                        + Stream.of(own.getClass().getDeclaredFields())
                                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                                .map(field -> field.getName() + "=" + describe(valueOf(field, own)))
                                .toList();
            default ->
                Json.tree(
                                value instanceof Number
                                                || value instanceof Boolean
                                                || value.getClass().isArray()
                                        ? value
                                        : value.toString())
                        .toString();
        };
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}

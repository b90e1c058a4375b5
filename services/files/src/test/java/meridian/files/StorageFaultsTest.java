package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.KeyRange;
import meridian.base.Machine;
import meridian.files.FilesFixture.Machinery;
import meridian.files.chunk.ChunkId;
import meridian.files.maintenance.ChunkRepair;
import meridian.files.meta.Bucket;
import meridian.files.meta.Digests;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.meta.Payload;
import meridian.files.meta.Queues;
import meridian.files.meta.Upload;
import meridian.files.meta.Uploads;
import meridian.s3.ObjectName;
import meridian.server.streaming.Buffers;
import meridian.store.Transaction;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded operations and faults checked against a model, and injected bugs that the same checks must detect. */
class StorageFaultsTest extends WithFiles {
    private static final ObjectName KEY = new ObjectName("box", "k");
    private static final String LOST = "has an intact replica";

    /** By key and version. */
    private final Map<List<String>, Bytes> model = new LinkedHashMap<>();

    /** @param meanwhile runs when the data is on disk but has no row yet */
    record Given(InputStream bytes, long sizeMax, Runnable meanwhile) implements Payload {
        Given(Bytes bytes, Runnable meanwhile) {
            this(new ByteArrayInputStream(bytes.array()), bytes.length(), meanwhile);
        }

        @Override
        public Digests finish() {
            meanwhile.run();
            return new Digests(Long.toString(sizeMax), "", "");
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("long")
    void exactly_the_acknowledged_writes_survive(long seed) throws IOException {
        SeededRandomness random = new SeededRandomness(Seeds.requested().orElse(seed));
        for (int round = 0; round < 12; round++) {
            Machinery victim = random.pick(members());
            victim.cut = random.chance(0.3);
            victim.diskFails = random.chance(0.3);
            for (int i = 0; i < 10; i++) {
                step(random.pick(members().stream().filter(node -> !node.cut).toList()).objects, random);
            }
            victim.cut = false;
            victim.diskFails = false;
            damage(random.pick(members()), random);
            requireModel();
            assertThat(upkeep()).allMatch(report -> report.missing() == 0);
            requireUsage(new Bucket.Usage(
                    model.keySet().stream().map(List::getFirst).distinct().count(),
                    model.values().stream().mapToLong(Bytes::length).sum()));
        }
        for (Machinery node : members()) {
            node.cut = true;
        }
        requireModel();
        model.keySet()
                .forEach(each -> files.objects()
                        .delete(KEY.with(each.getFirst()), each.getLast(), ObjectStore.Precondition.NONE));
        members().forEach(node -> node.pass(Duration.ZERO));
        Queues queues = new Queues(files.objects().meta());
        queues.retain(files.members.keySet(), files.objects().instant().plus(Duration.ofDays(1)));
        requireUsage(Bucket.Usage.NONE);
        assertThat(members()).allMatch(node -> node.files().isEmpty());
        assertThat(files.objects().meta().all(KeyRange.ALL).map(row -> row.key().toUtf8()))
                .containsExactly("b/box");
    }

    private void requireUsage(Bucket.Usage expected) {
        new Queues(files.objects().meta()).applyUsage();
        assertThat(files.objects().buckets().get("box").usage()).isEqualTo(expected);
    }

    private List<Machinery> members() {
        return files.nodes.stream()
                .filter(node -> files.members.containsKey(node.id))
                .toList();
    }

    private List<ChunkRepair.Report> upkeep() {
        files.nodes.forEach(node -> node.objects.epochs().rotate());
        return members().stream()
                .filter(node -> !node.diskFails)
                .map(Machinery::upkeep)
                .toList();
    }

    private void step(ObjectStore objects, SeededRandomness random) throws IOException {
        ObjectName name = KEY.with("k" + random.nextInt(3));
        Bytes body = Bytes.wrap(FilesFixture.bytes(
                random.pick(List.of(0, 100, 1000, 20_000, ChunkId.CHUNK_BYTES, 600_000)), random.nextLong()));
        List<String> some = model.isEmpty() ? List.of() : random.pick(List.copyOf(model.keySet()));
        switch (random.nextInt(some.isEmpty() ? 3 : 8)) {
            case 0 -> put(objects, name, body, random.chance(0.5) ? this::upkeep : () -> {});
            case 1 -> {
                Upload upload = objects.uploads().create(name, ObjectMetadata.NONE, "", false, "");
                for (int number : List.of(1, 2, 2, 3)) {
                    objects.uploads().putPart(upload, number, new Given(body, () -> {}));
                }
                upkeep();
                if (random.chance(0.3)) {
                    objects.uploads().abort(upload);
                } else {
                    complete(objects, upload, body);
                }
            }
            case 2 -> {
                String status = random.pick(List.of("Enabled", "Suspended"));
                objects.buckets().change("box", bucket -> bucket.with(Bucket.VERSIONING, status));
            }
            case 3, 4 ->
                model.put(
                        List.of(
                                name.key(),
                                objects.copy(
                                                KEY.with(some.getFirst()),
                                                some.getLast(),
                                                name,
                                                ObjectVersion::labels,
                                                ObjectStore.Precondition.NONE)
                                        .id()),
                        Objects.requireNonNull(model.get(some)));
            case 5 -> put(objects, name, body, () -> {});
            default -> {
                objects.delete(KEY.with(some.getFirst()), some.getLast(), ObjectStore.Precondition.NONE);
                model.remove(some);
            }
        }
    }

    private void put(ObjectStore objects, ObjectName name, Bytes body, Runnable meanwhile) throws IOException {
        model.put(
                List.of(
                        name.key(),
                        objects.put(
                                        name,
                                        new Given(body, meanwhile),
                                        ObjectMetadata.NONE,
                                        ObjectStore.Precondition.NONE)
                                .id()),
                body);
    }

    private void complete(ObjectStore objects, Upload upload, Bytes body) {
        model.put(
                List.of(
                        upload.name().key(),
                        objects.uploads()
                                .complete(
                                        upload,
                                        new TreeMap<>(Map.of(2, Long.toString(body.length()))),
                                        parts -> parts.getFirst().digests(),
                                        ObjectStore.Precondition.NONE)
                                .id()),
                body);
    }

    private void damage(Machinery victim, SeededRandomness random) {
        Disk disk = Machine.disk();
        switch (random.nextInt(5)) {
            case 0 -> members().forEach(node -> node.losePower(() -> {}));
            case 1 -> victim.losePower(() -> disk.delete(victim.folder));
            case 2 -> members().forEach(node -> node.losePower(() -> disk.delete(node.folder.resolve("index"))));
            case 3 ->
                victim.losePower(() -> victim.files().stream()
                        .filter(file -> disk.size(file) > 0)
                        .forEach(
                                file -> disk.overwrite(file, random.between(0, disk.size(file) - 1), new byte[] {42})));
            default -> {
                files.nodes.forEach(node -> files.members.putIfAbsent(node.id, node.id.name()));
                files.members.remove(victim.id);
                victim.losePower(() -> disk.delete(victim.folder));
            }
        }
    }

    private void requireModel() {
        assertThat(files.objects()
                        .listings()
                        .versions(Listings.Query.all("box"), "")
                        .map(item -> List.of(
                                item.key(), item.value().orElseThrow().version().id())))
                .containsExactlyInAnyOrderElementsOf(model.keySet());
        members()
                .forEach(node -> model.forEach((version, body) -> {
                    ByteArrayOutputStream read = new ByteArrayOutputStream();
                    node.objects
                            .read(node.objects.open(
                                    KEY.with(version.getFirst()),
                                    version.getLast(),
                                    (found, _) -> new ObjectStore.Span(0, found.size())))
                            .forEachRemaining(piece -> read.writeBytes(Buffers.toArray(piece)));
                    assertThat(Arrays.mismatch(read.toByteArray(), body.array()))
                            .as("where %s differs", version)
                            .isNegative();
                }));
    }

    private static Bytes body(int size) {
        return Bytes.wrap(FilesFixture.bytes(size, size));
    }

    @Test
    void a_single_replica_is_not_acknowledged() {
        files.nodes.get(1).cut = true;
        files.nodes.get(2).diskFails = true;
        assertThatThrownBy(() -> put(files.objects(), KEY, body(50_000), () -> {}))
                .hasMessageContaining("too few nodes");
        requireModel();
    }

    @Test
    void an_upload_whose_epoch_was_ended_is_not_acknowledged() {
        assertThatThrownBy(() -> put(files.objects(), KEY, body(50_000), () -> {
                    files.nodes.getFirst().losePower(() -> {});
                    upkeep();
                }))
                .hasMessageContaining("was aborted");
        requireModel();
    }

    @Test
    void acknowledging_before_the_fsync_is_detected() throws IOException {
        files.fsyncLies = true;
        put(files.objects(), KEY, body(50_000), () -> {});
        members().forEach(node -> node.losePower(() -> {}));
        assertThatThrownBy(this::requireModel).hasMessageContaining(LOST);
    }

    @Test
    void collecting_by_age_alone_is_detected() throws IOException {
        // So that both eventual replicas exist when garbage is collected.
        files.nodes.get(2).diskFails = true;
        put(files.objects(), KEY, body(50_000), () -> {
            files.epochsHidden = true;
            upkeep();
            files.epochsHidden = false;
        });
        assertThatThrownBy(this::requireModel).hasMessageContaining(LOST);
    }

    @Test
    void replacing_a_part_fails_a_concurrent_completion_and_a_missing_condition_is_detected() throws IOException {
        assertThatThrownBy(() -> completeWhileReplaced(UnaryOperator.identity()))
                .hasMessageContaining("another ETag");
        requireModel();
        completeWhileReplaced(txn -> new Transaction(List.of(), txn.then(), List.of()));
        assertThatThrownBy(this::requireModel).hasMessageContaining("differs");
    }

    private void completeWhileReplaced(UnaryOperator<Transaction> mistake) throws IOException {
        Uploads uploads = files.objects().uploads();
        Upload upload = uploads.create(KEY, ObjectMetadata.NONE, "", false, "");
        uploads.putPart(upload, 2, new Given(body(100), () -> {}));
        files.beforeCommit = txn -> {
            files.beforeCommit = UnaryOperator.identity();
            try {
                uploads.putPart(upload, 2, new Given(body(101), () -> {}));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return mistake.apply(txn);
        };
        complete(files.objects(), upload, body(100));
    }

    @Test
    void a_rebuilt_index_has_the_chunks_after_a_corrupt_header() throws IOException {
        files.members.keySet().retainAll(Set.of(files.nodes.getFirst().id));
        put(files.objects(), KEY, body(50_000), () -> {});
        put(files.objects(), KEY, body(60_000), () -> {});
        Machinery node = files.nodes.getFirst();
        node.losePower(() -> {
            Machine.disk().delete(node.folder.resolve("index"));
            Machine.disk().overwrite(node.files().getFirst(), 0, new byte[] {42});
        });
        upkeep();
        requireModel();
    }
}

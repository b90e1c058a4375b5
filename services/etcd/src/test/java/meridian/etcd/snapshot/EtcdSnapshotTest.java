package meridian.etcd.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import meridian.access.AccessChange;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.store.KeyValue;
import meridian.store.Store;
import meridian.store.WatchEvent;
import meridian.store.rocks.BrokenSnapshot;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EtcdSnapshotTest {
    private static final int DIGEST = 32;

    private final Disk disk = Machine.disk();

    @TempDir
    Path folder;

    /** Created by etcd 3.4: a compacted history, a lease, users, and enough keys for branch pages. */
    private Path fromEtcd() throws IOException {
        Path file = folder.resolve("etcd.db");
        try (InputStream packed = Objects.requireNonNull(EtcdSnapshotTest.class.getResourceAsStream("etcd-3.4.db.gz"));
                InputStream content = new GZIPInputStream(packed)) {
            disk.replace(file, content.readAllBytes());
        }
        return file;
    }

    private Content read(Path file) {
        Content content = new Content();
        new EtcdSnapshot(disk, file).read(content);
        return content;
    }

    @Test
    void a_snapshot_of_etcd_is_read_with_its_history_leases_and_users() throws IOException {
        Path file = fromEtcd();
        assertThat(EtcdSnapshot.isOne(disk, file)).isTrue();
        Content content = read(file);

        assertThat(content.compacted).isEqualTo(6);
        assertThat(content.leases).containsExactly(new Store.Lease(0x1234, Duration.ofHours(1)));
        assertThat(content.changes.stream()
                        .filter(change -> change.keyValue().key().equals(Bytes.utf8("color")))
                        .map(change -> change.keyValue().value().toUtf8() + " "
                                + change.keyValue().version()))
                .containsExactly("blue 3", "black 4");
        assertThat(content.changes)
                .contains(new Content.Change(
                        WatchEvent.Kind.PUT,
                        new KeyValue(Bytes.utf8("worker/1"), Bytes.utf8("alive"), 8, 8, 1, 0x1234)));
        assertThat(content.changes.stream().filter(change -> change.kind() == WatchEvent.Kind.DELETE))
                .hasSize(1);
        assertThat(content.changes).hasSize(2 + 1 + 2 + 2_000);
        assertThat(content.access)
                .contains(new AccessChange.GrantPermission(
                        "reader", new Permission(Permission.Action.READ, Bytes.utf8("color"), Bytes.EMPTY)))
                .contains(new AccessChange.GrantRole("alice", "reader"))
                .last()
                .isInstanceOf(AccessChange.Enable.class);
    }

    @Test
    void a_written_snapshot_can_be_read() {
        Seeds.forEach(Seeds.of(5), seed -> {
            Path file = folder.resolve("written" + seed);
            Content content = random(new SeededRandomness(seed));
            try (EtcdSnapshotWriter writer = new EtcdSnapshotWriter(disk, file)) {
                content.into(writer);
            }
            Content read = read(file);
            assertThat(read.changes).isEqualTo(content.changes);
            assertThat(read.leases).isEqualTo(content.leases);
            assertThat(read.compacted).isEqualTo(content.compacted);
            assertThat(read.access).isEqualTo(content.access);
            assertThat(disk.list(folder)).allMatch(left -> !left.toString().contains(".pages"));
        });
    }

    /** From nothing at all to a tree of three levels, with values larger than a page. */
    private static Content random(SeededRandomness randomness) {
        Content content = new Content();
        long revision = 2;
        for (int i = randomness.chance(0.2) ? 0 : randomness.nextInt(20_000); i > 0; i--) {
            revision += randomness.chance(0.9) ? 1 + randomness.nextInt(1_000_000) : 0;
            Bytes key = Bytes.utf8("key " + randomness.nextInt(1_000));
            int length = randomness.chance(0.01) ? randomness.nextInt(50_000) : randomness.nextInt(20);
            content.change(
                    randomness.chance(0.2) ? WatchEvent.Kind.DELETE : WatchEvent.Kind.PUT,
                    new KeyValue(key, Bytes.wrap(new byte[length]), revision - 1, revision, 3, 4));
        }
        content.changes.replaceAll(change -> change.kind() == WatchEvent.Kind.PUT
                ? change
                : new Content.Change(
                        change.kind(),
                        new KeyValue(
                                change.keyValue().key(),
                                Bytes.EMPTY,
                                0,
                                change.keyValue().modRevision(),
                                0,
                                0)));
        content.lease(new Store.Lease(1, Duration.ofSeconds(5)));
        content.lease(new Store.Lease(Long.MAX_VALUE, Duration.ofDays(5)));
        content.access(new AccessChange.AddRole("writer"));
        content.access(new AccessChange.GrantPermission(
                "writer", new Permission(Permission.Action.WRITE, Bytes.utf8("a"), Bytes.utf8("b"))));
        content.access(new AccessChange.AddUser("bob", "$2a$10$hash"));
        content.access(new AccessChange.GrantRole("bob", "writer"));
        content.finish(randomness.chance(0.5) ? revision : 0);
        return content;
    }

    @Test
    void passwords_that_etcd_cannot_check_are_dropped_without_a_lockout() {
        Content content = new Content();
        content.access(new AccessChange.AddUser("root", "$argon2id$..."));
        content.access(new AccessChange.GrantRole("root", "root"));
        content.access(new AccessChange.Enable(Bytes.utf8("key")));
        Path file = folder.resolve("argon");
        try (EtcdSnapshotWriter writer = new EtcdSnapshotWriter(disk, file)) {
            content.into(writer);
        }
        assertThat(read(file).access)
                .isEqualTo(List.of(new AccessChange.AddUser("root", ""), new AccessChange.GrantRole("root", "root")));
    }

    @Test
    void a_changed_or_shortened_snapshot_is_refused() throws IOException {
        byte[] whole = disk.read(fromEtcd());
        Path file = folder.resolve("damaged");
        byte[] changed = whole.clone();
        changed[changed.length / 2] ^= 1;
        disk.replace(file, changed);
        assertThatThrownBy(() -> new EtcdSnapshot(disk, file).check())
                .isInstanceOf(BrokenSnapshot.class)
                .hasMessageContaining("does not match its checksum");
        disk.replace(file, Arrays.copyOf(whole, whole.length / 2));
        assertThatThrownBy(() -> new EtcdSnapshot(disk, file).check())
                .isInstanceOf(BrokenSnapshot.class)
                .hasMessageContaining("cut off");
    }

    /** The file of a stopped member has no trailing checksum. */
    @Test
    void without_a_checksum_damage_is_reported_or_harmless() throws IOException {
        byte[] whole = disk.read(fromEtcd());
        Seeds.forEach(Seeds.of(200), seed -> {
            SeededRandomness randomness = new SeededRandomness(seed);
            byte[] damaged = Arrays.copyOf(whole, whole.length - DIGEST);
            for (int i = 1 + randomness.nextInt(8); i > 0; i--) {
                int page = randomness.nextInt(damaged.length / 4096) * 4096;
                damaged[page + randomness.nextInt(randomness.chance(0.7) ? 64 : 4096)] = (byte) randomness.nextInt(256);
            }
            Path file = folder.resolve("damaged");
            disk.replace(file, damaged);
            Throwable problem = catchThrowable(() -> read(file));
            if (problem != null) {
                assertThat(problem).isInstanceOf(BrokenSnapshot.class);
            }
        });
    }
}

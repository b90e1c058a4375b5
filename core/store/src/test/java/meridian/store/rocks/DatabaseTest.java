package meridian.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.function.IntConsumer;
import meridian.store.MachineFixture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseTest {
    private static final byte[] KEY = {1};

    @TempDir
    Path folder;

    private Database database;

    @BeforeEach
    void open() {
        database = Database.open(folder.resolve("live"), MachineFixture.SMALL, () -> {});
    }

    @AfterEach
    void close() {
        database.release();
    }

    /** Writes the number of each round to one family while two families are being flushed, and then calls the check. */
    private void afterWritesDuringFlushes(IntConsumer check) {
        for (int round = 0; round < 10; round++) {
            write(ColumnFamily.META, new byte[0]);
            write(ColumnFamily.HISTORY, new byte[1 << 20]);
            database.startFlush();
            write(ColumnFamily.META, new byte[] {(byte) round});
            check.accept(round);
        }
    }

    private void write(ColumnFamily family, byte[] value) {
        BatchBuilder batch = database.batch(value.length + 64);
        batch.put(family, KEY, value);
        database.write(batch);
    }

    @Test
    void a_flush_waits_for_what_was_written_during_an_earlier_one() {
        afterWritesDuringFlushes(_ -> {
            database.flush();

            assertThat(database.property("rocksdb.num-entries-imm-mem-tables")).isZero();
        });
    }

    @Test
    void a_checkpoint_has_what_was_written_during_a_flush() {
        afterWritesDuringFlushes(round -> {
            Path checkpoint = folder.resolve("checkpoint-" + round);

            database.checkpoint(checkpoint);

            assertThat(Database.peek(checkpoint, KEY, MachineFixture.SMALL.encryption()))
                    .hasValue(new byte[] {(byte) round});
        });
    }
}

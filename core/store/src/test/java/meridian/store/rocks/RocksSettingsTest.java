package meridian.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import meridian.store.MachineFixture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksSettingsTest {
    @ParameterizedTest
    @EnumSource
    void evenly_spread_keys_get_no_mark_that_the_previous_version_cannot_read(ColumnFamily family, @TempDir Path folder)
            throws RocksDBException {
        try (RocksSettings settings = new RocksSettings(MachineFixture.SMALL);
                Options options = new Options(settings.database(), settings.of(family));
                RocksDB rocks = RocksDB.open(options, folder.toString());
                FlushOptions flush = new FlushOptions()) {
            for (long key = 0; key < 2000; key++) {
                rocks.put(ByteBuffer.allocate(Long.BYTES).putLong(key).array(), new byte[100]);
            }
            rocks.flush(flush);

            assertThat(rocks.getProperty("rocksdb.aggregated-table-properties")).contains("# uniform blocks=0;");
        }
    }
}

package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import meridian.base.Machine;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.AtomicMetadataFile;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicMetadataFileTest {
    private static final RaftStorageMetadata VOTE = RaftStorageMetadata.valueOf(7, RaftPeerId.valueOf("n2@ab"));

    @Test
    void ratis_reads_the_last_vote_after_a_failed_write(@TempDir Path folder) throws IOException {
        try (RaftStorage storage = open(folder)) {
            AtomicMetadataFile.install(storage, Machine.disk()::replace);
            storage.getMetadataFile().persist(VOTE);

            AtomicMetadataFile.install(storage, (_, _) -> {
                throw new UncheckedIOException(new IOException("No space left on device"));
            });
            assertThatIOException()
                    .isThrownBy(() -> storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(8, null)));
            assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(VOTE);
        }
        try (RaftStorage storage = open(folder)) {
            assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(VOTE);
        }
    }

    @Test
    void a_changed_term_or_vote_is_refused(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("current/raft-meta");
        try (RaftStorage storage = open(folder)) {
            AtomicMetadataFile.install(storage, Machine.disk()::replace);
            storage.getMetadataFile().persist(VOTE);
        }
        String whole = Files.readString(file);
        for (String damaged : List.of(whole.replace("term=7", "term=6"), whole.substring(0, whole.indexOf("n2@")))) {
            Files.writeString(file, damaged);
            try (RaftStorage storage = open(folder)) {
                assertThatIOException()
                        .isThrownBy(() -> AtomicMetadataFile.install(storage, Machine.disk()::replace))
                        .withMessageContaining("is damaged");
            }
        }
    }

    private static RaftStorage open(Path folder) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(folder.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        return storage;
    }
}

package meridian.deploy.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BuildArchiveTest {
    @TempDir
    private Path source;

    @TempDir
    private Path target;

    private byte[] archive() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BuildArchive.write(source, source.resolve("app.yaml"), out);
        return out.toByteArray();
    }

    private Path create(String name) throws IOException {
        Files.createDirectories(source.resolve(name).getParent());
        return Files.writeString(source.resolve(name), name);
    }

    @Test
    void links_and_executables_are_kept_and_times_and_ignored_files_are_not() throws IOException {
        Files.setPosixFilePermissions(create("lib/tool"), PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(Files.createDirectory(source.resolve("bin")).resolve("tool"), Path.of("../lib/tool"));
        Files.writeString(source.resolve(".meridianignore"), "*.log\n!kept.log\n/data/\n");
        create("lib/kept.log");
        byte[] first = archive();
        for (String name : List.of("app.yaml", ".git/HEAD", "lib/a.log", "data/b")) {
            create(name);
        }
        Files.setLastModifiedTime(source.resolve("lib/tool"), FileTime.fromMillis(0));
        assertThat(archive()).isEqualTo(first);

        BuildArchive.read(new ByteArrayInputStream(first), Optional.of(target));

        assertThat(target.resolve("bin/tool")).isSymbolicLink().isExecutable().hasContent("lib/tool");
        assertThat(target.resolve("lib/kept.log")).exists();
    }

    /** Each entry is its type, its path and its content. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "f ../a x",
                "f /a x",
                "f a/b x",
                "d a ,f a/.. x",
                "l a /etc",
                "l a ..",
                "l a .,l b a/..",
                "l a .,f a/b x",
                "l a b,f a x",
                "f  x",
                "z a x"
            })
    void an_archive_that_could_reach_outside_its_folder_is_refused(String entries) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        for (String entry : entries.split(",", -1)) {
            String[] parts = entry.split(" ", -1);
            out.writeBytes(parts[0]);
            out.writeUTF(parts[1]);
            out.writeLong(parts[2].length());
            out.writeBytes(parts[2]);
        }
        out.write(0);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> BuildArchive.read(new ByteArrayInputStream(bytes.toByteArray()), Optional.empty()));
    }
}

package meridian.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.files.FilesComponent;
import org.junit.jupiter.api.Test;

class PrivatePathsTest {

    @Test
    void the_extra_folders_of_files_are_hidden_from_child_processes() {
        NodeConfig config = NodeConfig.read(
                "files: {extra-folders: [/srv/chunks]}", Path.of("/srv/node"), List.of(new FilesComponent()));

        assertThat(config.privatePaths(Optional.empty())).contains(Path.of("/srv/chunks"));
    }
}

package meridian.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.command.SavedLogin;
import meridian.server.Json;

/** The file in which {@code meridian login} stores the login for one cluster. Only its owner can read it. */
record LoginFile(Path file, Disk disk) {
    /** @param cluster its endpoints or its folder, so that a context that is changed cannot send the token to another cluster */
    static LoginFile of(Contexts contexts, String cluster) {
        String name = UUID.nameUUIDFromBytes(Bytes.utf8(cluster).array()) + ".json";
        return new LoginFile(folder(contexts).resolve(name), contexts.disk());
    }

    static Path folder(Contexts contexts) {
        return contexts.file().resolveSibling("logins");
    }

    Optional<SavedLogin> read() {
        if (!disk.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(Json.MAPPER.readValue(disk.read(file), SavedLogin.class))
                    .filter(login -> login.endsMillis() > Machine.clock().unixMillis());
        } catch (IOException | UncheckedIOException _) {
            // A damaged file means that the user has to log in.
            return Optional.empty();
        }
    }

    void write(SavedLogin login) {
        disk.createPrivateFolder(file.resolveSibling(""));
        disk.replace(file, Json.encode(login));
        disk.hide(file);
    }

    void delete() {
        disk.delete(file);
    }
}

package meridian.edge.socket;

import java.nio.file.Path;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;

/** A certificate chain and its key, in PEM. */
public record KeyFiles(Path certificate, Path key) {
    public static KeyFiles read(Fields fields) {
        return new KeyFiles(
                fields.folder()
                        .resolve(fields.required(
                                "certificate",
                                Kinds.FILE,
                                "The certificate (PEM), followed by its intermediate certificates.")),
                fields.folder().resolve(fields.required("key", Kinds.FILE, "Its key (PEM, PKCS#8, no password).")));
    }
}

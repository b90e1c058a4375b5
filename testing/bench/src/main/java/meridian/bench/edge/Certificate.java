package meridian.bench.edge;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import meridian.bench.BenchFailure;
import meridian.bench.process.ChildProcess;
import meridian.bench.process.Folders;

/**
 * A self-signed certificate, as the files that gateways read.
 *
 * @param both the certificate and the key in one file
 */
record Certificate(Path certificate, Path key, Path both) {
    private static final Duration WAIT_MAX = Duration.ofSeconds(30);
    private static final String ALIAS = "bench";

    /** The key store is deleted with the folder, and its key protects nothing. */
    private static final String PASSWORD = "benchmark";

    static Certificate create(Path folder) {
        Path store = folder.resolve("store.p12");
        ChildProcess.output(
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        ALIAS,
                        "-keyalg",
                        "EC",
                        "-groupname",
                        "secp256r1",
                        "-dname",
                        "CN=localhost",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString()),
                WAIT_MAX);
        try (InputStream stored = Files.newInputStream(store)) {
            KeyStore keys = KeyStore.getInstance("PKCS12");
            keys.load(stored, PASSWORD.toCharArray());
            String certificate = pem("CERTIFICATE", keys.getCertificate(ALIAS).getEncoded());
            String key = pem(
                    "PRIVATE KEY", keys.getKey(ALIAS, PASSWORD.toCharArray()).getEncoded());
            return new Certificate(
                    Folders.write(folder.resolve("certificate.pem"), certificate),
                    Folders.write(folder.resolve("key.pem"), key),
                    Folders.write(folder.resolve("both.pem"), certificate + key));
        } catch (IOException | GeneralSecurityException e) {
            throw new BenchFailure("Cannot read the certificate that keytool created: " + e.getMessage(), e);
        }
    }

    private static String pem(String type, byte[] content) {
        Base64.Encoder lines = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII));
        return "-----BEGIN " + type + "-----\n" + lines.encodeToString(content) + "\n-----END " + type + "-----\n";
    }
}

package meridian.server;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import meridian.base.Bytes;

/** A snapshot of file contents. Unreadable files are omitted. */
public record FileContents(Map<Path, Bytes> byFile) {
    public Bytes get(Path file) throws GeneralSecurityException {
        Bytes content = byFile.get(file);
        if (content == null) {
            throw new GeneralSecurityException("cannot read " + file);
        }
        return content;
    }

    public CertifiedKey identity(Path certificate, Path key) throws GeneralSecurityException {
        try {
            if (key.equals(RemoteKey.FILE)) {
                List<X509Certificate> chain = certificates(certificate);
                return new CertifiedKey(chain, RemoteKey.of(chain.getFirst().getPublicKey()));
            }
            return CertifiedKey.parse(get(certificate), get(key));
        } catch (GeneralSecurityException e) {
            throw new GeneralSecurityException(certificate + ", " + key + ": " + e.getMessage(), e);
        }
    }

    public List<X509Certificate> certificates(Path file) throws GeneralSecurityException {
        return CertifiedKey.certificates(get(file));
    }
}

package meridian.server;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.server.sandbox.Sandbox;

/**
 * Lets a child process serve TLS with the node's certificates, without having their keys. A node's key also authenticates it as a client,
 * to the other nodes and as their operator. So the node signs only what a server signs in a handshake. {@link RemoteKey} is the other end.
 */
public final class HandshakeSigner {
    static final PipeRpc.Method<Request, Bytes> SIGN =
            new PipeRpc.Method<>("sign-handshake", Request.class, Bytes.class);

    /** All of them hash their input. With one that does not, the child could have anything signed. */
    static final List<String> ALGORITHMS = List.of(
            "SHA256withECDSA",
            "SHA384withECDSA",
            "SHA512withECDSA",
            "SHA256withRSA",
            "SHA384withRSA",
            "SHA512withRSA",
            "RSASSA-PSS",
            "Ed25519",
            "Ed448");

    /** RFC 8446, section 4.4.3. A client signs another text. */
    private static final Bytes TLS_13_SERVER = Bytes.utf8(" ".repeat(64) + "TLS 1.3, server CertificateVerify\0");

    /** In TLS 1.2 a server signs two random values, the curve's type and name, and a point after its length (RFC 8422, section 5.4). */
    private static final int CURVE_TYPE_OFFSET = 64;

    private static final int POINT_OFFSET = 68;
    private static final byte NAMED_CURVE = 3;

    private final Sandbox sandbox;
    private final Disk disk;

    /** The private keys are found by their public keys. Replaced ones stay, since the child notices a renewal later than the node. */
    private final Map<Bytes, PrivateKey> keys = new ConcurrentHashMap<>();

    /** @param pssDigest empty unless the algorithm is RSASSA-PSS */
    record Request(Bytes publicKey, String algorithm, String pssDigest, Bytes data) {}

    public HandshakeSigner(Sandbox sandbox, Disk disk) {
        this.sandbox = sandbox;
        this.disk = disk;
    }

    /**
     * Returns the files with which the child serves a port. They follow changes of the originals until the child ends.
     *
     * @param setting the files' name in the configuration
     * @throws IllegalArgumentException if the files cannot be used
     */
    public TlsFiles share(String setting, TlsFiles files) {
        Path certificate = sandbox.readOnlyFile(setting + ".crt");
        Path authorities = sandbox.readOnlyFile(setting + ".authorities.crt");
        Path revoked = sandbox.readOnlyFile(setting + ".authorities.crt.revoked");
        // The child gets a new certificate only when the node has its key.
        ReloadedFiles<Boolean> reloaded = files.open(setting, disk, (identity, trust) -> {
            keys.put(Bytes.wrap(identity.chain().getFirst().getPublicKey().getEncoded()), identity.key());
            disk.replace(certificate, pem(identity.chain()));
            disk.replace(revoked, Trust.encode(trust.revoked()));
            disk.replace(authorities, pem(trust.authorities()));
            return true;
        });
        sandbox.onEnd(reloaded::close);
        return new TlsFiles(certificate, RemoteKey.FILE, files.authorities().map(_ -> authorities));
    }

    private static byte[] pem(List<X509Certificate> certificates) throws SSLException {
        StringBuilder text = new StringBuilder();
        try {
            for (X509Certificate each : certificates) {
                text.append("-----BEGIN CERTIFICATE-----\n")
                        .append(Base64.getMimeEncoder().encodeToString(each.getEncoded()))
                        .append("\n-----END CERTIFICATE-----\n");
            }
        } catch (CertificateEncodingException e) {
            throw new SSLException(e);
        }
        return Bytes.utf8(text.toString()).array();
    }

    /** Answers the child's requests for signatures. */
    public void serve(PipeRpc child) {
        child.handle(SIGN, this::sign);
    }

    private Bytes sign(Request request) {
        PrivateKey key = keys.get(request.publicKey);
        Refusal.unless(
                key != null && ALGORITHMS.contains(request.algorithm) && isSignedByServer(request.data),
                INVALID,
                "It signs only a server's part of a TLS handshake.");
        try {
            Signature signature = Signature.getInstance(request.algorithm);
            if (!request.pssDigest.isEmpty()) {
                int saltBytes = MessageDigest.getInstance(request.pssDigest).getDigestLength();
                signature.setParameter(new PSSParameterSpec(
                        request.pssDigest,
                        "MGF1",
                        new MGF1ParameterSpec(request.pssDigest),
                        saltBytes,
                        PSSParameterSpec.TRAILER_FIELD_BC));
            }
            signature.initSign(key);
            signature.update(request.data.array());
            return Bytes.wrap(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new Refusal(REFUSED, "The key does not support this signature: " + e.getMessage(), e);
        }
    }

    /** In TLS 1.2 a client signs the whole handshake so far. That has two certificates, so it is longer than any point. */
    private static boolean isSignedByServer(Bytes data) {
        return data.startsWith(TLS_13_SERVER)
                || (data.length() > POINT_OFFSET
                        && data.at(CURVE_TYPE_OFFSET) == NAMED_CURVE
                        && (data.at(POINT_OFFSET - 1) & 0xff) == data.length() - POINT_OFFSET);
    }
}

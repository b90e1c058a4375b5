package meridian.server;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * In a child process: a private key that stays in the node. The JDK's TLS provider uses it like any other, and each signature is a call to
 * the node's {@link HandshakeSigner}.
 */
@SuppressWarnings("serial") // It is never serialized.
public sealed class RemoteKey implements PrivateKey {
    /** The path that stands for such a key in {@link TlsFiles}. */
    public static final Path FILE = Path.of("/dev/null");

    private static final AtomicReference<@Nullable PipeRpc> NODE = new AtomicReference<>();

    final PublicKey publicKey;

    private RemoteKey(PublicKey publicKey) {
        this.publicKey = publicKey;
    }

    /** Sets the node that signs for this process. */
    static void connect(PipeRpc node) {
        NODE.set(node);
        Security.addProvider(new Signatures());
    }

    static RemoteKey of(PublicKey publicKey) throws GeneralSecurityException {
        if (NODE.get() == null) {
            throw new GeneralSecurityException("there is no key in the file");
        }

        return publicKey instanceof RSAKey ? new Rsa(publicKey) : new RemoteKey(publicKey);
    }

    /** TLS chooses the padding by the size of the modulus. */
    private static final class Rsa extends RemoteKey implements RSAKey {
        Rsa(PublicKey publicKey) {
            super(publicKey);
        }

        @Override
        public BigInteger getModulus() {
            return ((RSAKey) publicKey).getModulus();
        }

        @Override
        public @Nullable AlgorithmParameterSpec getParams() {
            return ((RSAKey) publicKey).getParams();
        }
    }

    @Override
    public String getAlgorithm() {
        return publicKey.getAlgorithm();
    }

    @Override
    public @Nullable String getFormat() {
        return null;
    }

    @Override
    public byte @Nullable [] getEncoded() {
        return null;
    }

    /** The JDK tries this provider last, when all others have refused the key. */
    private static final class Signatures extends Provider {
        Signatures() {
            super("MeridianRemoteKey", "1", "Has the node sign TLS handshakes");
            for (String algorithm : HandshakeSigner.ALGORITHMS) {
                putService(new Provider.Service(this, "Signature", algorithm, Signer.class.getName(), null, null) {
                    @Override
                    public Object newInstance(Object parameter) {
                        return new Signer(algorithm);
                    }
                });
            }
        }
    }

    @SuppressWarnings("deprecation") // The two methods for parameters by name are abstract.
    private static final class Signer extends SignatureSpi {
        private final String algorithm;
        private final ByteArrayOutputStream data = new ByteArrayOutputStream();
        private Bytes publicKey = Bytes.EMPTY;
        private String pssDigest = "";

        Signer(String algorithm) {
            this.algorithm = algorithm;
        }

        @Override
        protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
            if (!(key instanceof RemoteKey remote)) {
                throw new InvalidKeyException("it is not a key of the node");
            }
            publicKey = Bytes.wrap(remote.publicKey.getEncoded());
        }

        @Override
        protected void engineSetParameter(AlgorithmParameterSpec parameters) throws InvalidAlgorithmParameterException {
            if (!(parameters instanceof PSSParameterSpec pss)) {
                throw new InvalidAlgorithmParameterException("only those of RSASSA-PSS are supported");
            }
            pssDigest = pss.getDigestAlgorithm();
        }

        @Override
        protected void engineUpdate(byte next) {
            data.write(next);
        }

        @Override
        protected void engineUpdate(byte[] bytes, int offset, int length) {
            data.write(bytes, offset, length);
        }

        @Override
        protected byte[] engineSign() throws SignatureException {
            var request = new HandshakeSigner.Request(publicKey, algorithm, pssDigest, Bytes.wrap(data.toByteArray()));
            try {
                return Objects.requireNonNull(NODE.get())
                        .call(HandshakeSigner.SIGN, request)
                        .join()
                        .array();
            } catch (CompletionException e) {
                throw new SignatureException("The node did not sign: " + Tasks.messageOf(e), e);
            }
        }

        @Override
        protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
            throw new InvalidKeyException("this provider only signs");
        }

        @Override
        protected boolean engineVerify(byte[] signature) {
            return false;
        }

        @Override
        protected void engineSetParameter(String name, Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        protected Object engineGetParameter(String name) {
            throw new UnsupportedOperationException();
        }
    }

    /** Presents a certificate as a server, and none as a client. The JDK's key stores accept only keys that have an encoding. */
    static final class ServerKeyManager extends X509ExtendedKeyManager {
        private static final String ALIAS = "key";

        private final CertifiedKey identity;

        ServerKeyManager(CertifiedKey identity) {
            this.identity = identity;
        }

        @Override
        public @Nullable String chooseServerAlias(
                String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return type.equals(identity.key().getAlgorithm()) ? ALIAS : null;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return chooseServerAlias(type, issuers, null);
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return identity.chain().toArray(X509Certificate[]::new);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return identity.key();
        }
    }
}

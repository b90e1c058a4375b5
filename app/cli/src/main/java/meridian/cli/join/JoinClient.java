package meridian.cli.join;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import meridian.base.Address;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.command.Failure;
import meridian.server.Json;

/** The requests to an {@link Invitation}. */
record JoinClient(InvitationToken token) {
    private static final int RESPONSE_BYTES_MAX = 1 << 20;

    /** Does not use up the token. */
    String configuration() {
        return request(new byte[0]).required(Invitation.CONFIGURATION).asText();
    }

    /** Uses up the token, and returns the certificates by their file names. */
    Map<String, String> redeem(PublicKey key) {
        return request(key.getEncoded())
                .propertyStream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, file -> file.getValue().asText()));
    }

    private JsonNode request(byte[] key) {
        Address address = token.address();
        int timeout = (int) Invitation.CONNECTION_TIMEOUT.toMillis();
        try (Socket socket = pinnedTls().getSocketFactory().createSocket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), timeout);
            socket.setSoTimeout(timeout);
            socket.getOutputStream()
                    .write(new ByteWriter(256)
                            .raw(token.secret().array())
                            .u8(key.length)
                            .raw(key)
                            .toArray());
            JsonNode response = Json.read(Bytes.wrap(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX))
                    .toUtf8());
            if (response.isEmpty()) {
                throw new EOFException("the connection was closed");
            }
            if (response.has(Invitation.ERROR)) {
                throw new Failure(response.path(Invitation.ERROR).asText());
            }
            return response;
        } catch (IOException | GeneralSecurityException e) {
            throw new Failure(
                    "Cannot join through " + address + ": " + e.getMessage()
                            + ". If the token is used or expired, create another: ./meridian member invite",
                    e);
        }
    }

    private SSLContext pinnedTls() throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance(Invitation.TLS);
        context.init(null, new TrustManager[] {new PinnedServer(token.pin())}, null);
        return context;
    }

    private record PinnedServer(Bytes pin) implements X509TrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (!InvitationToken.pinOf(chain[0]).equals(pin)) {
                throw new CertificateException("this server did not create the token");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            throw new CertificateException("only a server is trusted");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}

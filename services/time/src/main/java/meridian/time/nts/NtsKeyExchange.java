package meridian.time.nts;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.time.TimeConfig;

/** NTS-KE client: gets keys and cookies over TLS from a server authenticated by its certificate (RFC 8915, 4). */
public record NtsKeyExchange(SSLSocketFactory sockets, Ticker ticker, Duration timeout) {
    private static final String PROTOCOL = "ntske/1";
    private static final String LABEL = "EXPORTER-network-time-security";
    private static final int RESPONSE_MAX = 16_384;

    public NtsGrant with(Address server) throws IOException {
        long deadline = ticker.nanos() + timeout.toNanos();
        try (Socket plain = new Socket()) {
            plain.connect(new InetSocketAddress(server.host(), server.port()), left(deadline));
            plain.setSoTimeout(left(deadline));
            try (SSLSocket socket = (SSLSocket) sockets.createSocket(plain, server.host(), server.port(), true)) {
                return with(server, socket, deadline);
            }
        }
    }

    private NtsGrant with(Address server, SSLSocket socket, long deadline) throws IOException {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {PROTOCOL});
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        if (!PROTOCOL.equals(socket.getApplicationProtocol())) {
            throw new IOException("the server does not talk " + PROTOCOL);
        }
        socket.getOutputStream().write(NtsRecords.request());
        NtsRecords.Offer offer =
                NtsRecords.read(respond(socket, deadline), new Address(server.host(), TimeConfig.NTP_PORT));
        ExtendedSSLSession session = (ExtendedSSLSession) socket.getSession();
        return new NtsGrant(offer.server(), key(session, 0), key(session, 1), offer.cookies());
    }

    private ByteBuffer respond(SSLSocket socket, long deadline) throws IOException {
        byte[] response = new byte[RESPONSE_MAX];
        InputStream in = socket.getInputStream();
        int length = 0;
        while (!NtsRecords.isWhole(ByteBuffer.wrap(response, 0, length))) {
            socket.setSoTimeout(left(deadline));
            int read = in.read(response, length, response.length - length);
            if (read <= 0) {
                throw new IOException(read < 0 ? "the response is truncated" : "the response does not end");
            }
            length += read;
        }
        return ByteBuffer.wrap(response, 0, length);
    }

    private int left(long deadline) throws IOException {
        long millis = Duration.ofNanos(deadline - ticker.nanos()).toMillis();
        if (millis <= 0) {
            throw new IOException("no answer within " + timeout.toMillis() + " ms");
        }
        return Math.toIntExact(millis);
    }

    /** Both sides export the same keys from the TLS session. */
    private static AesSiv key(ExtendedSSLSession session, int direction) throws IOException {
        byte[] context = {0, 0, 0, NtsRecords.AES_SIV_CMAC_256, (byte) direction};
        byte[] key = session.exportKeyingMaterialData(LABEL, context, AesSiv.KEY_BYTES);
        AesSiv cipher = new AesSiv(key);
        Arrays.fill(key, (byte) 0);
        return cipher;
    }
}

package meridian.bench.volume;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import meridian.base.Bytes;
import meridian.base.Hashes;
import meridian.base.Machine;
import meridian.bench.BenchFailure;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;

/** One HTTP connection for presigned requests. It avoids the JDK's clients and signature version 4, to leave the CPU to the nodes. */
final class S3Connection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final String LENGTH = "content-length:";

    private final S3Client signer;
    private final Mac mac;
    private Socket socket = new Socket();
    private InputStream in = InputStream.nullInputStream();

    S3Connection(S3Client signer) {
        this.signer = signer;
        this.mac =
                Hashes.hmac(new SecretKeySpec(Bytes.utf8(signer.key().secret()).array(), "HmacSHA1"));
    }

    /** Returns the body of a successful response. */
    byte[] send(String method, ObjectName name, String subresource, byte[] body) throws IOException {
        URI endpoint = signer.endpoint();
        String head = method + " "
                + presign(method, name, subresource)
                + " HTTP/1.1\r\nHost: " + endpoint.getAuthority()
                + "\r\nContent-Length: " + body.length + "\r\n\r\n";
        try {
            if (!socket.isConnected()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoint.getPort()));
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                in = new BufferedInputStream(socket.getInputStream());
            }
            socket.getOutputStream()
                    .write(Bytes.utf8(head).concat(Bytes.wrap(body)).array());
            return response(name);
        } catch (IOException e) {
            close();
            socket = new Socket();
            throw e;
        }
    }

    private String presign(String method, ObjectName name, String subresource) {
        String resource = "/" + name.bucket() + "/" + name.key() + subresource;
        long expires =
                Duration.ofMillis(Machine.clock().unixMillis()).plusHours(1).toSeconds();
        byte[] signature = mac.doFinal(
                Bytes.utf8(method + "\n\n\n" + expires + "\n" + resource).array());
        return resource + (subresource.isEmpty() ? "?" : "&") + "AWSAccessKeyId="
                + signer.key().id() + "&Expires=" + expires + "&Signature="
                + URLEncoder.encode(Base64.getEncoder().encodeToString(signature), StandardCharsets.US_ASCII);
    }

    private byte[] response(ObjectName name) throws IOException {
        String status = line();
        int length = 0;
        for (String header = line(); !header.isEmpty(); header = line()) {
            if (header.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
                length = Integer.parseInt(header.substring(LENGTH.length()).strip());
            }
        }
        byte[] body = in.readNBytes(length);
        if (status.startsWith("HTTP/1.1 404")) {
            throw new BenchFailure(name + " is missing.");
        }
        if (!status.startsWith("HTTP/1.1 2") || body.length < length) {
            throw new IOException(name + ": " + status + " " + Bytes.wrap(body).toUtf8());
        }
        return body;
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the node closed the connection");
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package meridian.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.s3.Xml;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.checksums.DefaultChecksumAlgorithm;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Requests that are tampered with, too large, too slow, or unsigned. */
class UnauthenticatedTest extends WithFiles {
    private static final ObjectName KEY = new ObjectName("box", "k");

    /** By AWS's own signer. Only over TLS does it leave a body unsigned. */
    private String signed(boolean payload, boolean chunked, boolean checksum) throws IOException {
        var request = AwsV4HttpSigner.create().sign(b -> {
            b.identity(AwsCredentialsIdentity.create("meridian", "meridian"))
                    .request(SdkHttpRequest.builder()
                            .method(SdkHttpMethod.PUT)
                            .uri("https://box.localhost/k?x-id=PutObject")
                            .putHeader("Content-Length", "9")
                            .build())
                    .payload(() ->
                            new ByteArrayInputStream(Bytes.utf8("123456789").array()))
                    .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")
                    .putProperty(AwsV4HttpSigner.REGION_NAME, "eu")
                    .putProperty(AwsV4HttpSigner.PAYLOAD_SIGNING_ENABLED, payload)
                    .putProperty(AwsV4HttpSigner.CHUNK_ENCODING_ENABLED, chunked);
            if (checksum) {
                b.putProperty(AwsV4HttpSigner.CHECKSUM_ALGORITHM, DefaultChecksumAlgorithm.CRC32);
            }
        });
        StringBuilder text = new StringBuilder("PUT /k?x-id=PutObject HTTP/1.1\r\n");
        request.request()
                .forEachHeader((name, values) -> text.append(name)
                        .append(": ")
                        .append(String.join(",", values))
                        .append("\r\n"));
        return text + "\r\n"
                + Bytes.wrap(request.payload().orElseThrow().newStream().readAllBytes())
                        .toUtf8();
    }

    private static String status(FilesFixture server, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.endpoint.getPort())) {
            socket.getOutputStream().write(Bytes.utf8(request).array());
            return Bytes.wrap(socket.getInputStream().readNBytes(12)).toUtf8().substring(9);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false, 15e2b0d3",
        "false, false, true, UNSIGNED-PAYLOAD",
        "true, true, false, STREAMING-AWS4-HMAC-SHA256-PAYLOAD",
        "true, true, true, STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER",
        "false, true, true, STREAMING-UNSIGNED-PAYLOAD-TRAILER"
    })
    @Tag("long")
    void no_byte_of_a_signed_request_can_be_changed(boolean payload, boolean chunked, boolean checksum, String form)
            throws IOException {
        String request = signed(payload, chunked, checksum);
        assertThat(request).contains(": " + form);
        int version = request.indexOf("HTTP/1.1");
        for (int at = 0; at < request.length(); at++) {
            char each = request.charAt(at);
            if (each > ' ' && (at < version || at >= version + 8)) {
                String changed = request.substring(0, at) + (char) (each ^ 1) + request.substring(at + 1);
                assertThat(status(files, changed)).as(changed).matches("4..|501");
            }
        }
        assertThat(status(files, request.replaceFirst("\r\n", "\r\nx-amz-meta-a: b\r\n")))
                .isEqualTo("403");
        assertThat(files.objects().find(KEY, "")).isEmpty();
        assertThat(files.audit).anyMatch(entry -> entry.reason().equals("SignatureDoesNotMatch"));
        assertThat(status(files, request)).isEqualTo("200");
    }

    @Test
    void a_page_of_another_site_cannot_use_the_default_key() throws IOException {
        String body = "Content-Length: 0\r\n\r\n";
        String local = presigned("PUT", KEY, Map.of(), 0);

        assertThat(status(files, presigned("rebound.example", "PUT", KEY, Map.of(), 0) + body))
                .isEqualTo("403");
        assertThat(status(files, local + "Origin: https://site.example\r\n" + body))
                .isEqualTo("403");
        assertThat(status(files, local + "Origin: http://localhost:3000\r\n" + body))
                .isEqualTo("200");
    }

    @Test
    void the_default_key_cannot_write_to_the_system_bucket() throws IOException {
        String rest = "Origin: http://localhost:3000\r\nContent-Length: 0\r\n\r\n";

        for (String key : List.of("", "flow/checkpoint")) {
            assertThat(status(files, presigned("PUT", new ObjectName("meridian-system", key), Map.of(), 0) + rest))
                    .isEqualTo("403");
        }
    }

    private static String presigned(String method, ObjectName name, Map<String, String> query, int secondsAgo) {
        return presigned("localhost", method, name, query, secondsAgo);
    }

    private static String presigned(
            String host, String method, ObjectName name, Map<String, String> query, int secondsAgo) {
        return method + " "
                + SigV4.presign(
                                AccessKey.OPEN,
                                SigV4.ANY_REGION,
                                method,
                                URI.create("http://" + host),
                                name,
                                query,
                                Instant.ofEpochMilli(Machine.clock().unixMillis())
                                        .minusSeconds(secondsAgo),
                                Duration.ofHours(1))
                        .substring(("http://" + host).length())
                + " HTTP/1.1\r\nHost: " + host + "\r\n";
    }

    @Test
    void bodies_are_bounded_in_size_and_time() throws IOException {
        String put = presigned("PUT", KEY, Map.of(), 0);
        assertThat(status(files, put + "Content-Length: 6000000000\r\n\r\n")).isEqualTo("400");
        assertThat(status(files, put + "Transfer-Encoding: chunked\r\n\r\n")).isEqualTo("411");
        assertThat(status(files, put + "A: " + "a".repeat(20_000) + "\r\n\r\n")).isEqualTo("400");
        assertThat(status(
                        files,
                        presigned("PUT", KEY, Map.of(), 3700) + "Expect: 100-continue\r\nContent-Length: 1\r\n\r\n"))
                .isEqualTo("403");
        assertThat(status(files, put + "a: b\r\n".repeat(200) + "Content-Length: 0\r\n\r\n"))
                .isEqualTo("400");
        assertThat(status(
                        files,
                        presigned("PUT", KEY, Map.of("x-amz-copy-source", "box/none"), 0)
                                + "Content-Length: 0\r\n\r\n"))
                .isEqualTo("404");
        try (FilesFixture impatient = new FilesFixture(folder.resolve("other"), Duration.ofMillis(200))) {
            assertThat(status(impatient, put + "Content-Length: 100000\r\n\r\nsome"))
                    .isEqualTo("400");
            assertThat(impatient.objects().find(KEY, "")).isEmpty();
        }
        for (String xml :
                List.of("<!DOCTYPE a [<!ENTITY e SYSTEM 'file:///etc/passwd'>]><a>&e;</a>", "<a>".repeat(20_000))) {
            assertThatThrownBy(() -> Xml.parse(xml)).isInstanceOf(S3Error.Raised.class);
        }
    }

    /** Sends the headers, and returns when the server waits for the body. */
    private static Socket begin(FilesFixture server, String head, int length) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.endpoint.getPort());
        socket.getOutputStream()
                .write(Bytes.utf8(head + "Expect: 100-continue\r\nContent-Length: " + length + "\r\n\r\n")
                        .array());
        assertThat(Bytes.wrap(socket.getInputStream().readNBytes(12)).toUtf8()).endsWith("100");
        return socket;
    }

    @Test
    void silent_uploads_give_their_threads_to_waiting_requests() throws IOException {
        String put = presigned("PUT", KEY, Map.of(), 0);
        List<Socket> silent = new ArrayList<>();
        try (FilesFixture server = new FilesFixture(folder.resolve("other"), Duration.ofHours(1))) {
            for (int i = 0; i < 16; i++) {
                silent.add(begin(server, put, 100));
            }

            assertThat(status(server, put + "Content-Length: 0\r\n\r\n")).isEqualTo("200");
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void large_documents_share_one_memory_budget() throws IOException {
        String delete = presigned("POST", KEY.with(""), Map.of("delete", ""), 0);
        try (Socket _ = begin(files, delete, 2 << 20)) {
            assertThat(status(files, delete + "Content-Length: 2000000\r\n\r\n"))
                    .isEqualTo("503");
            assertThat(status(files, presigned("PUT", KEY, Map.of(), 0) + "Content-Length: 0\r\n\r\n"))
                    .isEqualTo("200");
        }
    }

    @Test
    void anonymous_clients_get_only_what_a_policy_makes_public() throws IOException {
        S3Client s3 = new S3Client(files.endpoint, AccessKey.OPEN, Optional.empty(), Duration.ZERO);
        List.of("k", "www/index.html").forEach(key -> s3.call("PUT", KEY.with(key), Map.of(), new byte[1]));
        assertThat(status(files, "GET /box/www/index.html HTTP/1.1\r\n\r\n")).isEqualTo("403");
        String policy =
                "{\"Statement\": [{\"Effect\": \"Allow\", \"Principal\": \"*\", \"Action\": \"s3:GetObject\", \"Resource\": \"arn:aws:s3:::box/www/*\"}]}";
        BiConsumer<String, String> set = (setting, text) -> s3.call(
                "PUT", KEY.with(""), Map.of(setting, ""), Bytes.utf8(text).array());
        assertThatThrownBy(() -> set.accept("policy", policy.replace("}]", ", \"Condition\": {}}]")))
                .hasMessageContaining("NotImplemented");
        set.accept("policy", policy);
        set.accept("website", "<W><IndexDocument><Suffix>index.html</Suffix></IndexDocument></W>");
        set.accept(
                "cors",
                "<C><CORSRule><AllowedOrigin>https://*.a.org</AllowedOrigin><AllowedMethod>PUT</AllowedMethod></CORSRule></C>");
        assertThat(status(files, "GET /box/www/?utm=1 HTTP/1.1\r\n\r\n")).isEqualTo("200");
        for (String line : List.of(
                "GET /",
                "GET /box",
                "GET /box/k",
                "GET /box?policy",
                "GET /box/www/?versionId=null",
                "PUT /box/www/a",
                "PUT /new",
                "POST /box?delete",
                "DELETE /box/k",
                "POST /?repair")) {
            assertThat(status(files, line + " HTTP/1.1\r\n\r\n")).as(line).isEqualTo("403");
        }
        String preflight = "OPTIONS /box/k HTTP/1.1\r\nAccess-Control-Request-Method: PUT\r\nOrigin: https://www.a.org";
        assertThat(status(files, preflight + "\r\n\r\n")).isEqualTo("200");
        assertThat(status(files, preflight + ".evil\r\n\r\n")).isEqualTo("403");
    }
}

package meridian.chaos.attack;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;

/** HTTP/1.1 requests whose connection closes after the response. */
final class Texts {
    private Texts() {}

    static String get(String path, String... headers) {
        return "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n" + lines(headers) + "\r\n";
    }

    static String post(String path, String body, String... headers) {
        return "POST " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\nContent-Length: " + body.length()
                + "\r\n" + lines(headers) + "\r\n" + body;
    }

    private static String lines(String... headers) {
        StringBuilder lines = new StringBuilder();
        for (String header : headers) {
            lines.append(header).append("\r\n");
        }
        return lines.toString();
    }

    /** The start of a presigned request, to which headers can be added. */
    static String s3(Address node, String token, String method, ObjectName name, Map<String, String> query) {
        URI endpoint = URI.create("http://" + node);
        String url = new S3Client(endpoint, AccessKey.of(token), Optional.empty(), Duration.ZERO)
                .url(method, name, query, Duration.ofDays(1));
        return method + " " + url.replace(endpoint.toString(), "") + " HTTP/1.1\r\nHost: " + node
                + "\r\nConnection: close\r\n";
    }

    /** A command for the cache. */
    static String resp(String... arguments) {
        StringBuilder command = new StringBuilder("*" + arguments.length + "\r\n");
        for (String argument : arguments) {
            command.append('$')
                    .append(argument.length())
                    .append("\r\n")
                    .append(argument)
                    .append("\r\n");
        }
        return command.toString();
    }

    static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}

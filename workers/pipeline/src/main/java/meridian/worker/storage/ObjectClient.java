package meridian.worker.storage;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.Map;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.pipeline.WorkerApi;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.Xml;
import meridian.worker.common.Nodes;
import org.apache.flink.core.fs.Path;

/** Sends S3 requests whose bodies fit into memory, so that each can be repeated on another node. */
final class ObjectClient {
    private final Nodes nodes;
    private final AccessKey key;

    /** @param length the Content-Length, which for a HEAD request is the size of the object */
    record Response(int status, String etag, long length, Bytes body) {
        Xml xml() {
            return Xml.parse(body.toUtf8());
        }
    }

    ObjectClient(WorkerApi.Environment environment) {
        this.nodes = new Nodes(environment);
        this.key =
                new AccessKey(environment.login().keyId(), environment.login().keySecret());
    }

    static ObjectName nameOf(Path path) {
        String[] parts = path.getPath().split("/", 3);
        return new ObjectName(parts[1], parts.length > 2 ? parts[2] : "");
    }

    Response send(String method, ObjectName name, Map<String, String> query) throws IOException {
        return send(method, name, query, Map.of(), S3Client.NO_BODY);
    }

    /** @throws FileNotFoundException if there is no such bucket, object or upload */
    Response send(String method, ObjectName name, Map<String, String> query, Map<String, String> headers, byte[] body)
            throws IOException {
        Response response = nodes.send((node, tls) -> {
            S3Client.Response started = new S3Client(URI.create(node.filesUrl()), key, tls, Nodes.TIMEOUT)
                    .send(method, name, query, headers, body);
            Response read =
                    new Response(started.status(), started.etag(), started.length(), Bytes.wrap(started.bytes()));
            if (read.status >= HttpURLConnection.HTTP_INTERNAL_ERROR) {
                throw failure(name, read);
            }
            if (!method.equals("HEAD") && read.body.length() < read.length) {
                throw new EOFException("s3://" + name + ": the response was truncated");
            }
            return read;
        });
        if (response.status >= HttpURLConnection.HTTP_MULT_CHOICE) {
            throw failure(name, response);
        }
        return response;
    }

    private static IOException failure(ObjectName name, Response response) {
        String message = "s3://" + name + ": "
                + (response.body.toUtf8().contains("</Error>")
                        ? response.xml().text("Message")
                        : "status " + response.status);
        return response.status == HttpURLConnection.HTTP_NOT_FOUND
                ? new FileNotFoundException(message)
                : new IOException(message);
    }
}

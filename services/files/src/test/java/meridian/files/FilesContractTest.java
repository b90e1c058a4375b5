package meridian.files;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.base.Bytes;
import meridian.component.Component;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.terminal.ClusterCommands;
import meridian.terminal.ComponentContract;

class FilesContractTest extends ComponentContract {
    @Override
    protected Component<?> component() {
        return new FilesComponent();
    }

    @Override
    protected void prepare(ClusterCommands commands) {
        commands.done("files mb s3://box");
    }

    @Override
    protected Optional<Restricted> restricted() {
        return Optional.of(new Restricted("buckets/box", "buckets: {box: {}}"));
    }

    @Override
    protected List<String> grants() {
        return List.of("readwrite box/ --prefix --on files");
    }

    @Override
    protected String revocationError() {
        return "InvalidAccessKeyId";
    }

    @Override
    protected byte[] oversizedRequest() {
        return Bytes.utf8("PUT /box/large HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1099511627776\r\n\r\n")
                .array();
    }

    @Override
    protected Client connect(int port, Optional<String> token) {
        S3Client s3 = new S3Client(
                URI.create("http://127.0.0.1:" + port),
                token.map(AccessKey::of).orElse(AccessKey.OPEN),
                Optional.empty(),
                Duration.ofSeconds(30));
        return new Client() {
            @Override
            public void write(String key, String value) {
                S3Client.Response response = s3.send(
                        "PUT",
                        new ObjectName("box", key),
                        Map.of(),
                        Map.of(),
                        Bytes.utf8(value).array());
                String body = Bytes.wrap(response.bytes()).toUtf8();
                if (response.status() != 200) {
                    throw new IllegalStateException(body.replaceAll("<RequestId>.*", ""));
                }
            }

            @Override
            public Optional<String> read(String key) {
                S3Client.Response response =
                        s3.send("GET", new ObjectName("box", key), Map.of(), Map.of(), S3Client.NO_BODY);
                return Optional.of(Bytes.wrap(response.bytes()).toUtf8()).filter(_ -> response.status() == 200);
            }
        };
    }
}

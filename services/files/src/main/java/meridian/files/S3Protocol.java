package meridian.files;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import meridian.access.AccessKey;
import meridian.base.Address;
import meridian.command.Failure;
import meridian.command.Remote;
import meridian.component.Buckets;
import meridian.component.ClientProtocol;
import meridian.component.NodeContext;
import meridian.s3.S3Client;
import meridian.s3.SigV4;
import meridian.server.TlsFiles;

/** How S3 clients find the object storage. */
final class S3Protocol implements ClientProtocol {
    private static final DevOption BUCKET = new DevOption("bucket", "NAME", "A bucket to create.");
    private static final DevOption ACCESS_KEY =
            new DevOption("access-key", "ID:SECRET", "An S3 access key to accept besides meridian:meridian.");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public String name() {
        return "s3";
    }

    /** Only a node knows the master key, so it derives the access key of a token. */
    @Override
    public Map<String, String> variables(Target target) {
        String endpoint = url(target.addresses().getFirst(), target.tls().isPresent());
        Optional<Remote.ClientTls> own = target.tls();
        if (own.isPresent() && target.instance().isPresent()) {
            own = target.instance().get().nodeAuthorities().map(file -> new Remote.ClientTls(file, null, null));
        }
        AccessKey key = AccessKey.OPEN;
        if (target.login().isPresent()) {
            key = client(endpoint, own).withKeyOf(target.login().get().token()).key();
        }
        Map<String, String> variables = new LinkedHashMap<>();
        variables.put("AWS_ENDPOINT_URL", endpoint);
        variables.put("AWS_ACCESS_KEY_ID", key.id());
        variables.put("AWS_SECRET_ACCESS_KEY", key.secret());
        variables.put("AWS_REGION", SigV4.ANY_REGION);
        variables.put("AWS_DEFAULT_REGION", SigV4.ANY_REGION);
        target.tls()
                .ifPresent(tls -> variables.put(
                        "AWS_CA_BUNDLE", tls.authorities().toAbsolutePath().toString()));
        return variables;
    }

    /** Only a node can derive the key from a token. */
    @Override
    public Set<String> credentialVariables() {
        return Set.of("AWS_SECRET_ACCESS_KEY", "SPRING_CLOUD_AWS_CREDENTIALS_SECRETKEY");
    }

    private static S3Client client(String endpoint, Optional<Remote.ClientTls> tls) {
        return new S3Client(
                URI.create(endpoint),
                AccessKey.OPEN,
                tls.map(files -> TlsFiles.clientSockets(files.authorities(), null, null)),
                TIMEOUT);
    }

    @Override
    public List<DevOption> devOptions() {
        return List.of(BUCKET, ACCESS_KEY);
    }

    @Override
    public void configureDev(ObjectNode section, String advertisedHost, Function<DevOption, List<String>> options) {
        if (!options.apply(ACCESS_KEY).stream().allMatch(key -> key.contains(":"))) {
            throw new Failure("--access-key must be ID:SECRET.");
        }
        options.apply(ACCESS_KEY).forEach(section.putArray("extra-keys")::add);
        if (!advertisedHost.matches("[\\d.]+|.*:.*")) {
            section.put("domain", advertisedHost);
        }
    }

    @Override
    public void seed(NodeContext node, Address address, Function<DevOption, List<String>> options) {
        options.apply(BUCKET).forEach(node.services().use(Buckets.class)::create);
    }

    @Override
    public Map<String, String> springProperties(Target target) {
        Map<String, String> variables = variables(target);
        Map<String, String> properties = new TreeMap<>();
        Map.of(
                        "s3.endpoint",
                        "AWS_ENDPOINT_URL",
                        "credentials.access-key",
                        "AWS_ACCESS_KEY_ID",
                        "credentials.secret-key",
                        "AWS_SECRET_ACCESS_KEY",
                        "region.static",
                        "AWS_REGION")
                .forEach((property, variable) -> properties.put(
                        "spring.cloud.aws." + property, Objects.requireNonNull(variables.get(variable))));
        properties.put("spring.cloud.aws.s3.path-style-access-enabled", "true");
        return properties;
    }

    @Override
    public void reset(NodeContext node) {
        BucketResource buckets = node.services().use(BucketResource.class);
        buckets.names().stream().filter(name -> !name.equals(Buckets.SYSTEM)).forEach(buckets::empty);
    }
}

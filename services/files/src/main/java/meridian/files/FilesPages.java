package meridian.files;

import static meridian.server.Refusal.Code.PERMISSION_DENIED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.access.AccessKey;
import meridian.access.ApiToken;
import meridian.access.AuditEntry;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.StoreReplies;
import meridian.base.Address;
import meridian.base.Bytes;
import meridian.component.AdminAuth;
import meridian.component.NodeContext;
import meridian.component.SingleSignOn;
import meridian.files.chunk.BlobOwner;
import meridian.files.meta.Bucket;
import meridian.files.meta.Listings;
import meridian.files.meta.ObjectMetadata;
import meridian.files.meta.ObjectStore;
import meridian.files.meta.ObjectVersion;
import meridian.files.s3.HashedPayload;
import meridian.files.s3.Quotas;
import meridian.files.s3.S3Access;
import meridian.s3.ObjectName;
import meridian.s3.S3Client;
import meridian.s3.S3Error;
import meridian.s3.SigV4;
import meridian.server.AdminHandler;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.PortConfig;
import meridian.server.Refusal;
import meridian.server.streaming.Buffers;

/** Console endpoints, run with the user's permissions. */
record FilesPages(
        ObjectStore objects,
        S3Access access,
        MetadataSpace metadata,
        NodeContext node,
        FilesConfig config,
        PendingUploads uploads) {
    private static final int ROWS = 50;
    private static final int PREVIEW_BYTES = 4 << 10;
    private static final Duration LINK = Duration.ofHours(1);

    Map<String, AdminHandler> all() {
        return Map.of(
                "GET /list",
                page(this::list),
                "GET /preview",
                page(this::preview),
                "POST /share",
                page(this::share),
                "POST /upload",
                page(this::upload));
    }

    private interface Page {
        ObjectNode respond(ObjectName name, AdminRequest question, Caller caller);
    }

    private AdminHandler page(Page page) {
        return new AdminAuth(node).forUsers((question, caller) -> {
            try {
                if (metadata.exists()) {
                    objects.meta().catchUp();
                }
                return AdminResponse.json(
                        AdminResponse.OK,
                        page.respond(
                                servable(ObjectName.parse(
                                        question.parameter("path").orElse(""))),
                                question,
                                caller));
            } catch (S3Error.Raised e) {
                throw new Refusal(Refusal.Code.of(e.error().status()), String.valueOf(e.getMessage()), e);
            }
        });
    }

    private ObjectName servable(ObjectName name) {
        node.residencies().strictRefusal(BlobOwner.resourceOf(name)).ifPresent(reason -> {
            throw new Refusal(PERMISSION_DENIED, reason);
        });
        return name;
    }

    private ObjectNode list(ObjectName prefix, AdminRequest question, Caller caller) {
        ObjectNode json = Json.object();
        ArrayNode rows = json.putArray("rows");
        if (prefix.bucket().isEmpty()) {
            (metadata.exists() ? objects.buckets().summaries() : List.<Bucket>of())
                    .stream()
                            .filter(bucket ->
                                    access.mayAll(caller, Permission.Action.READ, new ObjectName(bucket.name(), "")))
                            .forEach(bucket -> rows.addObject()
                                    .put("path", bucket.name() + "/")
                                    .put("bytes", bucket.usage().bytes())
                                    .put(
                                            "survives",
                                            objects.blobs()
                                                    .placement(bucket.name(), bucket.home())
                                                    .survives()));
            return json;
        }
        S3Access.require(access.mayAll(caller, Permission.Action.READ, prefix));
        List<Listings.Item<ObjectVersion>> items = objects.listings()
                .objects(new Listings.Query(
                        prefix, "/", question.parameter("after").orElse(prefix.key())))
                .limit(ROWS + 1)
                .toList();
        items.stream().limit(ROWS).forEach(item -> {
            ObjectNode row =
                    rows.addObject().put("path", prefix.with(item.key()).toString());
            item.value()
                    .ifPresent(version -> row.put("bytes", version.size())
                            .put("modified", version.modified().toEpochMilli()));
        });
        return json.put("next", items.size() > ROWS ? items.get(ROWS - 1).key() : "");
    }

    private ObjectNode preview(ObjectName name, AdminRequest question, Caller caller) {
        S3Access.require(access.may(caller, Permission.Action.READ, name));
        ObjectStore.Opened opened = objects.open(
                name, "", (version, _) -> new ObjectStore.Span(0, Math.min(PREVIEW_BYTES, version.size())));
        Iterator<ByteBuf> pieces = objects.read(opened);
        String text =
                pieces.hasNext() ? Bytes.wrap(Buffers.toArray(pieces.next())).toUtf8() : "";
        return Json.object()
                .put("etag", opened.version().digests().etag())
                .put("text", text.contains("\0") ? "" : text);
    }

    /** Chunked, since bodies on this port are small. The last chunk creates the object, unless it already exists. */
    private ObjectNode upload(ObjectName name, AdminRequest question, Caller caller) {
        S3Access.require(access.may(caller, Permission.Action.WRITE, name));
        S3Error.InvalidArgument.unless(!name.key().isEmpty(), "An object needs a name.");
        new Quotas(objects.buckets(), config.userQuota(), node.diskAlarm()::refusal)
                .requireCapacity(objects.buckets().get(name.bucket()));
        try {
            JsonNode piece = Json.read(question.body().toUtf8());
            Optional<byte[]> whole = uploads.add(
                    List.of(
                            Caller.nameOf(caller),
                            name.toString(),
                            piece.path("id").asText()),
                    piece.path("at").asLong(),
                    piece.path("size").asLong(),
                    Refusal.unlessValid(
                            "data",
                            () -> Base64.getDecoder().decode(piece.path("data").asText())));
            if (whole.isPresent()) {
                objects.put(
                        name,
                        HashedPayload.of(whole.get()),
                        new ObjectMetadata(Map.of("content-type", S3Client.contentType(name.key())), Map.of()),
                        there -> S3Error.PreconditionFailed.unless(
                                there.map(ObjectVersion::isMarker).orElse(true), name + " already exists."));
            }
            return Json.object();
        } catch (IOException _) {
            throw S3Error.InvalidArgument.because("The body is not JSON.");
        } catch (UncheckedIOException e) {
            throw S3Error.ServiceUnavailable.because(String.valueOf(e.getMessage()));
        }
    }

    private ApiToken.Issued linkToken(Caller caller) {
        String title = "link to a file";
        return SingleSignOn.ofSession(node, caller)
                .map(service -> service.createToken(caller, title, LINK))
                .orElseGet(() -> StoreReplies.await(
                                node.store().as(caller).accounts().createToken(Caller.nameOf(caller), title, LINK))
                        .value());
    }

    /** Signed with a user token that expires with the link. */
    private ObjectNode share(ObjectName name, AdminRequest question, Caller caller) {
        S3Access.require(access.may(caller, Permission.Action.READ, name));
        AccessKey key = access.users().known().enabled()
                ? access.underMasterKey().apply(AccessKey.of(linkToken(caller).secret()))
                : AccessKey.OPEN;
        node.audit()
                .record(new AuditEntry(
                        Caller.nameOf(caller),
                        question.from(),
                        "Files/Share",
                        node.residencies().loggable(BlobOwner.resourceOf(name), name.toString()),
                        AuditEntry.Outcome.ALLOWED,
                        ""));
        PortConfig port = config.port();
        PortConfig reached = port.listen().isLoopback()
                ? port
                : new PortConfig(
                        new Address(node.locality().host(), port.listen().port()), port.tls());
        return Json.object()
                .put(
                        "url",
                        SigV4.presign(
                                key,
                                SigV4.ANY_REGION,
                                "GET",
                                URI.create(reached.url()),
                                name,
                                Map.of(),
                                Instant.ofEpochMilli(access.clock().unixMillis()),
                                LINK));
    }
}

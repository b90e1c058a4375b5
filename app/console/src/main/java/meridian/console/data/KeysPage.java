package meridian.console.data;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.NOT_FOUND;
import static meridian.server.Refusal.Code.PERMISSION_DENIED;
import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import meridian.access.AccessProblem;
import meridian.access.AuditEntry;
import meridian.access.AuditTrail;
import meridian.access.Caller;
import meridian.access.Permission;
import meridian.api.StoreReplies;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.base.Timestamp;
import meridian.component.KeyJson;
import meridian.component.NodeContext;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.spaces.OpenSpaces;
import meridian.spaces.Spaces;
import meridian.store.Accounts;
import meridian.store.Comparison;
import meridian.store.KeyBrowser;
import meridian.store.KeyValue;
import meridian.store.Operation;
import meridian.store.RangeQuery;
import meridian.store.Reply;
import meridian.store.Result;
import meridian.store.Store;
import meridian.store.StoreError;
import meridian.store.Transaction;

/** Key browser: folders, key history and edits, subject to the user's permissions. */
public final class KeysPage {
    private static final int VERSIONS_MAX = 200;

    private final NodeContext node;
    private final OpenSpaces spaces;
    private final AuditTrail audit;

    public KeysPage(NodeContext node) {
        this.node = node;
        this.spaces = new OpenSpaces(node);
        this.audit = node.audit();
    }

    public AdminResponse spaces(AdminRequest question, Caller caller) {
        ObjectNode page = Json.object();
        ArrayNode rows = page.putArray("spaces");
        spaces.names(node.access().authorizer(caller))
                .forEach(name -> rows.addObject()
                        .put("name", name)
                        .put("log", spaces.find(name).filter(Store::hasLog).isPresent()));
        return AdminResponse.json(AdminResponse.OK, page);
    }

    private static String space(AdminRequest question) {
        return question.parameter("space").orElse(Spaces.DEFAULT);
    }

    /** Permissions come first, so that the error does not tell which spaces exist. */
    private Store store(AdminRequest question, Caller caller) {
        String name = space(question);
        if (!node.access().authorizer(caller).hasAny(Spaces.kindOf(name))) {
            throw StoreReplies.refusal(new StoreError.AccessRefused(AccessProblem.PERMISSION_DENIED));
        }
        node.residencies().strictRefusal(Spaces.id(name)).ifPresent(reason -> {
            throw new Refusal(PERMISSION_DENIED, reason);
        });
        return spaces.find(name)
                .orElseThrow(() -> new Refusal(NOT_FOUND, "There is no such space."))
                .as(caller);
    }

    public AdminResponse watch(AdminRequest question, Caller caller) {
        Store store = store(question, caller);
        KeyRange range = KeyRange.prefix(Bytes.utf8(question.parameter("prefix").orElse("")));
        node.access()
                .authorizer(caller)
                .use(Spaces.kindOf(space(question)), Permission.Action.READ, range)
                .ifPresent(problem -> {
                    throw StoreReplies.refusal(new StoreError.AccessRefused(problem));
                });
        if (!store.hasLog()) {
            throw new Refusal(INVALID, "A Paxos space has no watches.");
        }
        return AdminResponse.events(new KeyEvents(store, range)::report);
    }

    public AdminResponse list(AdminRequest question, Caller caller) {
        Bytes prefix = Bytes.utf8(question.parameter("prefix").orElse(""));
        Optional<Byte> delimiter = question.parameter("depth")
                .filter(text -> text.length() == 1)
                .map(text -> text.getBytes(StandardCharsets.UTF_8)[0]);
        KeyBrowser.ListQuery sample =
                new KeyBrowser.ListQuery(prefix, KeyJson.after(question), delimiter, KeyJson.limit(question));
        Reply<KeyBrowser.Listing> reply =
                store(question, caller).browser().list(sample).join();
        if (reply instanceof Reply.Refused<?>(StoreError.AccessRefused(AccessProblem problem))
                && problem == AccessProblem.PERMISSION_DENIED) {
            return AdminResponse.json(
                    AdminResponse.OK, permitted(Caller.nameOf(caller), Spaces.kindOf(space(question)), prefix));
        }
        Reply.Done<KeyBrowser.Listing> done = StoreReplies.await(CompletableFuture.completedFuture(reply));
        return AdminResponse.json(
                AdminResponse.OK, describe(done.value(), done.header().revision()));
    }

    private static ObjectNode describe(KeyBrowser.Listing listing, long revision) {
        ObjectNode page = Json.object().put("revision", Long.toString(revision));
        ArrayNode keys = page.putArray("keys");
        listing.keys().forEach(entry -> keys.add(describe(entry)));
        ArrayNode folders = page.putArray("folders");
        listing.folders().forEach(folder -> folders.addObject().put("name", folder.toUtf8()));
        listing.count().ifPresent(count -> page.put("count", count));
        listing.next().ifPresent(next -> page.put("next", KeyJson.cursor(next)));
        return page;
    }

    private static ObjectNode describe(KeyBrowser.Entry entry) {
        ObjectNode json = describe(entry.keyValue()).put("size", entry.size());
        boolean isLeftOut = entry.keyValue().value().isEmpty() && entry.size() > 0;
        return json.put(
                        "text",
                        isLeftOut || KeyJson.text(entry.keyValue().value()).isPresent())
                .put(
                        "preview",
                        isLeftOut ? "" : KeyJson.preview(entry.keyValue().value()));
    }

    private static ObjectNode describe(KeyValue keyValue) {
        ObjectNode json = KeyJson.putKey(Json.object(), keyValue.key())
                .put("createRevision", Long.toString(keyValue.createRevision()))
                .put("modRevision", Long.toString(keyValue.modRevision()))
                .put("version", keyValue.version())
                .put("changedAt", millis(keyValue.modRevision()));
        return keyValue.lease() == 0 ? json : json.put("lease", Long.toHexString(keyValue.lease()));
    }

    /** Revisions are timestamps. */
    private static long millis(long revision) {
        return new Timestamp(revision).unixMillis();
    }

    /** A user without access to the whole folder can still navigate to the permitted keys. */
    private ObjectNode permitted(String user, String kind, Bytes prefix) {
        Accounts accounts = node.store().accounts();
        List<Bytes> begins = new ArrayList<>();
        for (String role : StoreReplies.await(accounts.rolesOf(user)).value()) {
            for (Permission each :
                    StoreReplies.await(accounts.permissionsOf(role)).value()) {
                if (each.kind().equals(kind)
                        && each.action() != Permission.Action.WRITE
                        && each.name().startsWith(prefix)
                        && !each.name().equals(prefix)) {
                    begins.add(each.name());
                }
            }
        }
        if (begins.isEmpty()) {
            throw new Refusal(PERMISSION_DENIED, "Your roles do not allow reading these keys.");
        }
        ObjectNode page = Json.object().put("revision", "0").put("isPartial", true);
        page.putArray("keys");
        ArrayNode folders = page.putArray("folders");
        begins.stream().distinct().sorted().forEach(begin -> folders.addObject().put("name", begin.toUtf8()));
        return page;
    }

    public AdminResponse show(AdminRequest question, Caller caller) {
        Bytes key = KeyJson.key(question);
        long revision = revision(question.parameter("revision").orElse(""));
        Reply.Done<Result.Read> done = StoreReplies.await(
                store(question, caller).read(RangeQuery.of(KeyRange.single(key)).at(revision)));
        KeyValue found = done.value().keyValues().stream()
                .findFirst()
                .orElseThrow(() -> new Refusal(NOT_FOUND, "There is no such key."));
        ObjectNode json = KeyJson.putValue(describe(found), found.value())
                .put("size", found.value().length());
        if (found.lease() != 0) {
            ObjectNode lease = json.putObject("lease").put("id", Long.toHexString(found.lease()));
            if (store(question, Caller.NODE).leaseStatus(found.lease(), false).join()
                    instanceof Reply.Done<Store.LeaseStatus>(var now, var _)) {
                lease.put("ttl", now.granted().toMillis())
                        .put("left", now.remaining().toMillis());
            }
        }
        return AdminResponse.json(AdminResponse.OK, json);
    }

    public AdminResponse history(AdminRequest question, Caller caller) {
        int limit = Math.min(KeyJson.limit(question), VERSIONS_MAX);
        KeyBrowser.History history = StoreReplies.await(
                        store(question, caller).browser().history(KeyJson.key(question), limit))
                .value();
        ObjectNode page = Json.object().put("complete", history.isWhole());
        ArrayNode versions = page.putArray("versions");
        long later = 0;
        for (KeyBrowser.Past past : history.versions()) {
            KeyValue keyValue = past.entry().keyValue();
            if (past.ended() != 0 && past.ended() != later) {
                versions.addObject()
                        .put("modRevision", Long.toString(past.ended()))
                        .put("at", millis(past.ended()))
                        .put("deleted", true);
            }
            ObjectNode version = versions.addObject()
                    .put("modRevision", Long.toString(keyValue.modRevision()))
                    .put("version", keyValue.version())
                    .put("at", millis(keyValue.modRevision()))
                    .put("size", past.entry().size());
            if (keyValue.value().length() == past.entry().size()) {
                KeyJson.putValue(version, keyValue.value());
            }
            later = keyValue.modRevision();
        }
        return AdminResponse.json(AdminResponse.OK, page);
    }

    public AdminResponse put(AdminRequest question, Caller caller) {
        JsonNode request = question.json();
        Bytes key = KeyJson.key(request);
        long before = expected(request);
        // Keeps the key's lease.
        Operation put = new Operation.Put(
                key,
                KeyJson.value(request),
                0,
                false,
                false,
                before != 0 && store(question, caller).hasLog());
        return change(question, caller, "KV/Put", key, before, put);
    }

    public AdminResponse delete(AdminRequest question, Caller caller) {
        JsonNode request = question.json();
        Bytes key = KeyJson.key(request);
        return change(
                question,
                caller,
                "KV/DeleteRange",
                key,
                expected(request),
                new Operation.Delete(KeyRange.single(key), false));
    }

    /** Compare-and-swap, to prevent lost updates. */
    private static long expected(JsonNode request) {
        if (!request.has("ifModRevision")) {
            throw new Refusal(INVALID, "ifModRevision is required: the revision to change, or 0 for a new key.");
        }
        return revision(request.path("ifModRevision").asText());
    }

    private static long revision(String text) {
        if (!text.matches("\\d{0,18}")) {
            throw new Refusal(INVALID, "'" + text + "' is not a revision.");
        }
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }

    private AdminResponse change(
            AdminRequest question, Caller caller, String action, Bytes key, long before, Operation operation) {
        Comparison unchanged = new Comparison(
                KeyRange.single(key), Comparison.Target.MOD_REVISION, Comparison.Relation.EQUAL, before, Bytes.EMPTY);
        Reply.Done<Store.TransactionResult> done = StoreReplies.await(
                store(question, caller).transact(new Transaction(List.of(unchanged), List.of(operation), List.of())));
        if (!done.value().succeeded()) {
            throw new Refusal(REFUSED, "The key was modified concurrently.");
        }
        if (audit.wantsWrites()) {
            audit.record(new AuditEntry(
                    Caller.nameOf(caller),
                    question.from(),
                    action,
                    node.residencies().loggable(Spaces.id(space(question)), key.toString()),
                    AuditEntry.Outcome.ALLOWED,
                    ""));
        }
        return AdminResponse.json(
                AdminResponse.OK,
                Json.object().put("revision", Long.toString(done.header().revision())));
    }
}

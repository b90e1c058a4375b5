package meridian.node.pki;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import meridian.access.AccessChange;
import meridian.api.Denials;
import meridian.api.Endpoints;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Formats;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.Trust;
import meridian.server.encryption.EncryptionConfig;
import meridian.server.encryption.Keyring;
import meridian.store.log.FeatureLevel;

/** Replaces the cluster's CAs and its master key while it runs. All members must take part. */
final class Rotations {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String KEY = "[0-9a-f]{64}";

    private final NodeContext node;
    private final StoredAuthorities authorities;
    private final JoinTokens tokens;
    private final Supplier<Collection<RunningComponent>> components;
    private final Rpc<Boolean, Loaded> files;
    private final Rpc<String, String> masterKeys;

    /**
     * What a node has in its files.
     *
     * @param inUse the keys of the trusted CAs for nodes, the current one first; empty until its ports have loaded them
     * @param stuck whether it cannot write one of them
     */
    record Loaded(List<String> inUse, boolean stuck) {}

    Rotations(
            NodeContext node,
            StoredAuthorities authorities,
            JoinTokens tokens,
            Supplier<Loaded> own,
            Supplier<Collection<RunningComponent>> components) {
        this.node = node;
        this.authorities = authorities;
        this.tokens = tokens;
        this.components = components;
        this.files = node.cluster().rpc(Rpc.Spec.of("pki-files", Boolean.class, Loaded.class), _ -> own.get());
        this.masterKeys =
                node.cluster().rpc(Rpc.Spec.of("pki-master-key", String.class, String.class), this::useMasterKey);
    }

    static List<String> keysOf(Issuers issuers) {
        return issuers.trusted(Authorities::nodes).stream().map(Trust::keyOf).toList();
    }

    void register() {
        Endpoints root = node.api().forRoot();
        root.audited(PkiApi.ROTATE, (request, wanted) -> {
            request.require("", Denials.ofOwner(request.user(), "rotating the CAs"));
            return rotate(wanted);
        });
        root.audited(PkiApi.ROTATE_MASTER_KEY, (request, wanted) -> {
            request.require("", Denials.ofOwner(request.user(), "rotating the master key"));
            return rotateMasterKey(wanted.secret());
        });
    }

    /** Takes the next step. Returns what it waits for. */
    private String[] rotate(PkiApi.Rotate wanted) {
        Refusal.unless(
                node.group().featureLevel() >= FeatureLevel.UPKEEP, REFUSED, "Run `meridian upgrade finish` first.");
        Issuers issuers = authorities.require();
        List<String> waiting = nodesWithout(issuers);
        if (!waiting.isEmpty()) {
            return waiting.toArray(String[]::new);
        }
        if (issuers.phase() == (wanted.finish() ? Issuers.Phase.SETTLED : Issuers.Phase.TRUSTING)) {
            Refusal.unless(
                    authorities.rotationStartedMillis() > 0,
                    REFUSED,
                    "No rotation has begun: run this without --finish first.");
            return new String[0];
        }
        Refusal.unless(
                wanted.finish() || issuers.phase() == Issuers.Phase.SETTLED,
                REFUSED,
                "The last rotation has not finished: add --finish.");
        if (issuers.phase() == Issuers.Phase.TRUSTING) {
            List<String> old = components.get().stream()
                    .flatMap(each -> each.startedBefore(authorities.rotationStartedMillis()).stream())
                    .toList();
            Refusal.unless(
                    old.isEmpty() || wanted.force(),
                    REFUSED,
                    "These trust only the old CA, since they read it at their start: " + Formats.list(old)
                            + ". Run `meridian app restart` for each, or add --force.");
            // They have the fingerprint of the old CA.
            tokens.revokeAll();
        }
        if (issuers.phase() == Issuers.Phase.REISSUING) {
            // Whoever has the old CAs from a node's disk also has this key.
            Bytes key = Bytes.wrap(node.environment().randomness().nextBytes(Encryption.KEY_BYTES));
            node.state().await(node.store().accounts().change(new AccessChange.ReplaceTokenKey(key)));
        }
        authorities.advance(issuers.phase(), node.environment().clock().unixMillis());
        return new String[] {"the nodes"};
    }

    private List<String> nodesWithout(Issuers issuers) {
        Set<NodeId> members = node.cluster().nodes(_ -> true);
        Map<NodeId, Loaded> reports = files.callEach(members, true, TIMEOUT).join();
        List<String> waiting = new ArrayList<>();
        for (NodeId member : members) {
            Loaded report = reports.get(member);
            Refusal.unless(
                    report == null || !report.stuck,
                    REFUSED,
                    member + " cannot replace its certificates: see `meridian doctor`.");
            if (report == null) {
                waiting.add(member + " (no response)");
            } else if (!report.inUse.equals(keysOf(issuers))) {
                waiting.add(member.name());
            }
        }
        return waiting;
    }

    /** Repeating it does no harm. */
    private String rotateMasterKey(String key) {
        Refusal.unless(key.matches(KEY), INVALID, "A master key has 64 hexadecimal digits.");
        Set<NodeId> members = node.cluster().nodes(_ -> true);
        Set<NodeId> down = node.cluster().nodes(member -> !member.isAlive());
        Refusal.unless(
                down.isEmpty(),
                REFUSED,
                "All members must run, but not "
                        + Formats.list(down.stream().map(NodeId::name).toList()) + ".");
        // This node is first, so that a key that it refuses changes nothing.
        String id = useMasterKey(key);
        for (NodeId member : members) {
            try {
                id = masterKeys.call(member, key, TIMEOUT).join();
            } catch (CompletionException e) {
                throw Refusal.wrapping(
                        e,
                        REFUSED,
                        member + " has failed: " + Tasks.messageOf(e)
                                + " Keep both keys, and repeat this with the same file.");
            }
        }
        return id;
    }

    /** The old keys stay in the file, for this node's backups. They reveal nothing that the new one does not. */
    private synchronized String useMasterKey(String key) {
        Disk disk = node.environment().disk();
        EncryptionConfig config = node.settings()
                .encryption()
                .orElseThrow(() -> new Refusal(REFUSED, "The node has no section encryption."));
        Path file = disk.withoutLinks(config.masterKeys()
                .file()
                .orElseThrow(() -> new Refusal(
                        REFUSED, "The master key is from a command: rotate it on each machine, with --config.")));
        Keyring keyring = config.readKeyring(disk);
        String text = Bytes.wrap(disk.read(file)).toUtf8();
        int position = text.lines()
                .map(String::strip)
                .filter(line -> line.matches(KEY))
                .toList()
                .indexOf(key);
        Refusal.unless(
                position <= 0, REFUSED, "That master key has been retired. Name a file that does not exist yet.");
        if (position < 0) {
            disk.replacePrivately(file, Bytes.utf8(key + "\n" + text).array(), _ -> {});
        }
        Keyring next = keyring.rotate(config.masterKeys(), disk);
        disk.replace(disk.withoutLinks(config.keyring()), next.encode());
        components.get().forEach(each -> each.masterKeyRotated(next));
        return next.masterKeyId();
    }
}

package meridian.deploy;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Encryption;
import meridian.base.Hashes;
import meridian.base.KeyRange;
import meridian.cluster.JsonRow;
import meridian.component.NodeContext;
import meridian.deploy.state.DeployState;
import meridian.deploy.state.Deployment;
import meridian.run.Origin;
import meridian.server.Refusal;

/**
 * The secrets of applications, encrypted with a key that is in no data folder and no backup. A secret keeps the
 * versions that releases still use, so that a rollback finds the old value.
 */
final class Secrets {
    private static final String PREFIX = "secrets/";

    /** This author marks a version as generated, and so as one that may be shown. */
    private static final String GENERATED = "meridian:generated";

    private static final int PER_APPLICATION_MAX = 100;

    /** A newer object may belong to a version whose row is still being written. */
    private static final Duration UNLISTED_MAX = Duration.ofMinutes(10);

    private final NodeContext node;
    private final DeployState state;
    private final SecretValues stored;

    /** The first one encrypts. */
    private final List<Encryption> keys;

    /** @param number the time at which it was set, or one more than that of the version before */
    record Version(long number, String author, String keyId, Bytes encrypted) {}

    /** @param versions the oldest first */
    record Secret(List<Version> versions) {}

    Secrets(NodeContext node, DeployState state, DeployConfig config) {
        this.node = node;
        this.state = state;
        this.stored = new SecretValues(node);
        List<Encryption> found = new ArrayList<>();
        if (config.secretsKey().isSet()) {
            found.addAll(config.secretsKey().read(node.environment().disk()));
        }
        if (node.encryption().isEnabled()) {
            found.add(Encryption.with(
                    node.encryption().derive("application secrets"),
                    node.environment().randomness()));
        }
        Disk disk = node.environment().disk();
        node.settings()
                .peerSecretFile()
                .filter(disk::exists)
                .ifPresent(file -> found.add(Encryption.with(
                        Hashes.hmacSha256(disk.read(file))
                                .doFinal(Bytes.utf8("application secrets").array()),
                        node.environment().randomness())));
        this.keys = List.copyOf(found);
    }

    private JsonRow<Secret> row(String application, String name) {
        return new JsonRow<>(node.state(), PREFIX + application + "/" + name, Secret.class);
    }

    /** Binds a value to its row, so that it cannot be moved to another application. */
    private static byte[] context(String application, String name) {
        return Bytes.utf8(application + "/" + name).array();
    }

    /** Returns the newest version of each secret, by name. */
    Map<String, Version> of(String application) {
        Map<String, Version> newest = new TreeMap<>();
        row(application, "").below().forEach((name, secret) -> newest.put(name, secret.versions.getLast()));
        return newest;
    }

    /** Returns the origin with the newest versions of its secrets. */
    Origin newest(Origin origin) {
        Map<String, Long> versions = new TreeMap<>(origin.secrets());
        versions.replaceAll((name, _) -> row(origin.application(), name)
                .get()
                .orElseThrow(() -> new Refusal(
                        REFUSED,
                        "secret " + name + " is not set: run `meridian secret set " + name + " --app "
                                + origin.application() + "`, or for dev export it"))
                .versions
                .getLast()
                .number);
        return origin.withSecrets(versions);
    }

    /** Gives each of these secrets that is not set a random value of its length. */
    void generate(String application, Map<String, Integer> lengths) {
        lengths.forEach((name, length) -> {
            String value =
                    HexFormat.of().formatHex(node.environment().randomness().nextBytes(length));
            var _ = set(application, name, value.substring(0, length), GENERATED, false);
        });
    }

    /** Returns the value of a generated secret. A value that a user has set is never returned. */
    String generatedValue(String application, String name) {
        Version version = row(application, name)
                .get()
                .orElseThrow(() -> Refusal.notFound("secret", name))
                .versions
                .getLast();
        Refusal.unless(version.author.equals(GENERATED), REFUSED, "Only a generated secret can be shown.");
        return decrypt(application, name, version)
                .orElseThrow(() -> new Refusal(REFUSED, "This node lacks the key of secret " + name + "."));
    }

    Map<String, String> values(Origin origin) {
        Map<String, String> values = new HashMap<>();
        origin.secrets().forEach((name, number) -> {
            Version version = row(origin.application(), name).get().stream()
                    .flatMap(secret -> secret.versions.stream())
                    .filter(each -> each.number == number)
                    .findFirst()
                    .orElseThrow(() -> new Refusal(REFUSED, "its version of secret " + name + " has been deleted"));
            values.put(
                    name,
                    decrypt(origin.application(), name, version)
                            .orElseThrow(() -> new Refusal(
                                    REFUSED,
                                    "this node lacks the key of secret " + name
                                            + ": add it to deploy.secrets-key, or set the secret again")));
        });
        return values;
    }

    private Optional<String> decrypt(String application, String name, Version version) {
        return keys.stream()
                .filter(key -> key.keyId().equals(version.keyId))
                .findFirst()
                .flatMap(key -> stored.load(application, name, version)
                        .map(value -> Bytes.wrap(key.decrypt(value, context(application, name)))
                                .toUtf8()));
    }

    /** Returns whether a service or a job uses the secret, and so gets a new release. */
    boolean set(String application, String name, String value, String author) {
        return set(application, name, value, author, true);
    }

    private boolean set(String application, String name, String value, String author, boolean overwrites) {
        Refusal.unless(!keys.isEmpty(), REFUSED, "The nodes have no key to encrypt secrets: set deploy.secrets-key.");
        Refusal.unless(
                Bytes.utf8(value).length() <= DeployApi.SECRET_BYTES_MAX,
                INVALID,
                "A secret has at most " + DeployApi.SECRET_BYTES_MAX + " bytes.");
        Refusal.unless(
                !value.isEmpty() && !value.contains("\0"), INVALID, "A secret is not empty, and has no NUL character.");
        Encryption key = keys.getFirst();
        return node.state().transact(txn -> {
            List<Version> versions = new ArrayList<>(
                    row(application, name).get(txn).map(Secret::versions).orElse(List.of()));
            if (!overwrites && !versions.isEmpty()) {
                return false;
            }
            Refusal.unless(
                    !versions.isEmpty()
                            || txn.scan(KeyRange.prefix(Bytes.utf8(PREFIX + application + "/")), PER_APPLICATION_MAX)
                                            .size()
                                    < PER_APPLICATION_MAX,
                    REFUSED,
                    "An application has at most " + PER_APPLICATION_MAX + " secrets.");
            boolean isSame = !versions.isEmpty()
                    && versions.getLast().keyId.equals(key.keyId())
                    && versions.getLast().encrypted.isEmpty() == stored.usesObjects(application)
                    && decrypt(application, name, versions.getLast()).equals(Optional.of(value));
            Deployment deployment = state.deployment(application).get(txn).orElse(Deployment.NONE);
            if (!isSame) {
                long number = Math.max(
                        node.environment().clock().unixMillis(),
                        versions.isEmpty() ? 0 : versions.getLast().number + 1);
                // The newest one stays too, since a release that uses it may be beginning.
                Set<Long> used = usedVersions(application, name);
                List<Version> kept = new ArrayList<>(versions.stream()
                        .filter(each -> used.contains(each.number) || each.equals(versions.getLast()))
                        .toList());
                kept.add(new Version(
                        number,
                        author,
                        key.keyId(),
                        stored.store(
                                application,
                                name,
                                number,
                                key.encrypt(Bytes.utf8(value).array(), context(application, name)))));
                row(application, name).put(txn, new Secret(kept));
            }
            // After a failed release, the same value is tried again.
            boolean restarts = usedVersions(application, name).stream()
                    .anyMatch(number -> !isSame || number != versions.getLast().number);
            // The write also makes a release that is beginning read the secrets again.
            if (deployment.newest() > 0) {
                state.put(txn, application, restarts ? deployment.withSecretsChangedBy(author) : deployment);
            }
            return restarts && state.isStarted(application);
        });
    }

    private Set<Long> usedVersions(String application, String name) {
        return state.inUse(application).stream()
                .flatMap(release -> release.programs().origins())
                .flatMap(origin -> Stream.ofNullable(origin.secrets().get(name)))
                .collect(Collectors.toSet());
    }

    void delete(String application, String name) {
        node.state().update(txn -> {
            var _ = row(application, name).get(txn).orElseThrow(() -> Refusal.notFound("secret", name));
            state.deployment(application).get(txn).ifPresent(deployment -> state.put(txn, application, deployment));
            Refusal.unless(
                    usedVersions(application, name).isEmpty(),
                    REFUSED,
                    "Secret \"" + name + "\" is in use: apply a file without it first.");
            row(application, name).delete(txn);
        });
        stored.delete(application, name + "/", node.environment().clock().unixMillis(), Set.of());
    }

    /** Deletes the old versions that nothing uses. */
    void prune(String application) {
        Optional<Deployment> deployment = state.deployment(application).get();
        row(application, "").below().forEach((name, seen) -> {
            Set<Long> used = usedVersions(application, name);
            Predicate<Version> isKept = each -> used.contains(each.number) || each.equals(seen.versions.getLast());
            if (!seen.versions.stream().allMatch(isKept)) {
                node.state().update(txn -> {
                    if (row(application, name).get(txn).equals(Optional.of(seen))
                            && state.deployment(application).get(txn).equals(deployment)) {
                        row(application, name)
                                .put(
                                        txn,
                                        new Secret(seen.versions.stream()
                                                .filter(isKept)
                                                .toList()));
                    }
                });
            }
        });
        Set<String> listed = new HashSet<>();
        row(application, "")
                .below()
                .forEach((name, secret) ->
                        secret.versions.forEach(each -> listed.add(SecretValues.key(application, name, each.number))));
        stored.delete(application, "", node.environment().clock().unixMillis() - UNLISTED_MAX.toMillis(), listed);
    }

    /** Returns whether a value is in the system state, and so on every node. */
    boolean areOnAllNodes(String application) {
        return row(application, "").below().values().stream()
                .flatMap(secret -> secret.versions.stream())
                .anyMatch(each -> !each.encrypted.isEmpty());
    }

    void deleteAll(String application) {
        stored.delete(application, "", Long.MAX_VALUE, Set.of());
        node.state().update(txn -> txn.delete(KeyRange.prefix(Bytes.utf8(PREFIX + application + "/"))));
    }
}

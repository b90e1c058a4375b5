package meridian.edge.acme;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.cluster.SystemState;

/** Stores the account and certificates that gateways share. Methods block, and throw if it is unavailable. */
public sealed interface AcmeStore {
    /** Reads a value, which may lag behind other gateways' changes. */
    Optional<String> get(String name);

    /** Replaces a value atomically, and returns the new one. */
    String update(String name, Function<Optional<String>, String> change);

    /** Keeps the values of a standalone gateway in files. */
    record InFolder(Disk disk, Path folder) implements AcmeStore {
        @Override
        public Optional<String> get(String name) {
            return Optional.of(folder.resolve(name))
                    .filter(disk::exists)
                    .map(file -> Bytes.wrap(disk.read(file)).toUtf8());
        }

        @Override
        public String update(String name, Function<Optional<String>, String> change) {
            String value = change.apply(get(name));
            disk.replace(folder.resolve(name), Bytes.utf8(value).array());
            return value;
        }
    }

    /** Keeps the values of a cluster's gateways in the system state. Clients of the store do not see these keys. */
    record InCluster(SystemState state) implements AcmeStore {
        @Override
        public Optional<String> get(String name) {
            return state.get(key(name)).map(row -> row.value().toUtf8());
        }

        @Override
        public String update(String name, Function<Optional<String>, String> change) {
            return state.transact(txn -> {
                String value =
                        change.apply(txn.get(key(name)).map(row -> row.value().toUtf8()));
                txn.put(key(name), Bytes.utf8(value));
                return value;
            });
        }

        private static Bytes key(String name) {
            return Bytes.utf8("acme/" + name);
        }
    }
}

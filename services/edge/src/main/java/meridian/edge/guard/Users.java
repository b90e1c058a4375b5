package meridian.edge.guard;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A users file: one {@code NAME:HASH} line per user; empty lines and lines that begin with # are ignored. */
final class Users {
    private final Map<String, PasswordHash> hashes;
    private final Optional<PasswordHash> dummyHash;

    private Users(Map<String, PasswordHash> hashes) {
        this.hashes = hashes;
        this.dummyHash = hashes.values().stream().findFirst().map(PasswordHash::dummy);
    }

    static Users parse(byte[] file) {
        Map<String, PasswordHash> hashes = new LinkedHashMap<>();
        List<String> lines = new String(file, StandardCharsets.UTF_8).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                parse(line, i + 1, hashes);
            }
        }
        return new Users(hashes);
    }

    private static void parse(String line, int number, Map<String, PasswordHash> hashes) {
        int colon = line.indexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("line " + number + " of the users is not NAME:HASH");
        }
        String name = line.substring(0, colon);
        try {
            if (hashes.put(name, PasswordHash.parse(line.substring(colon + 1).strip())) != null) {
                throw new IllegalArgumentException("the name is a duplicate");
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("line " + number + " of the users (" + name + "): " + e.getMessage(), e);
        }
    }

    /** Takes the same time for an unknown user. */
    boolean match(String name, String password) {
        PasswordHash hash = hashes.get(name);
        if (hash != null) {
            return hash.matches(password);
        }
        dummyHash.ifPresent(dummy -> dummy.matches(password));
        return false;
    }
}

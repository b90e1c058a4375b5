package meridian.node;

import static meridian.server.Refusal.Code.REFUSED;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import meridian.base.Disk;
import meridian.base.NodeId;
import meridian.base.SpareCopy;
import meridian.server.Json;
import meridian.server.Refusal;

/**
 * The owner of a data folder.
 *
 * @param incarnation a random number chosen on first use: a node that lost its folder returns with a new one
 * @param dataKeyId of the key that encrypts the folder; empty for none
 */
public record Identity(String cluster, NodeId node, long incarnation, String dataKeyId) {
    /** Version of the data folder layout. */
    private static final int FORMAT = 1;

    static Optional<Identity> read(Disk disk, Path file) {
        return disk.exists(file) ? Optional.of(parse(disk.read(file), file)) : Optional.empty();
    }

    void write(Disk disk, Path file) {
        new SpareCopy(disk, file).write(toJson().getBytes(StandardCharsets.UTF_8));
    }

    private String toJson() {
        return Json.object()
                        .put("format", FORMAT)
                        .put("dataKeyId", dataKeyId)
                        .put("cluster", cluster)
                        .put("node", node.name())
                        .put("incarnation", HexFormat.of().toHexDigits(incarnation))
                        .toPrettyString()
                + "\n";
    }

    private static Identity parse(byte[] content, Path file) {
        try {
            JsonNode json = Json.read(content);
            int format = json.path("format").asInt();
            if (format > FORMAT) {
                throw new Refusal(
                        REFUSED,
                        file + " is of format " + format + ", this version of Meridian supports up to " + FORMAT
                                + ": start the node with the newer version that created it.");
            }
            return new Identity(
                    json.required("cluster").asText(),
                    new NodeId(json.required("node").asText()),
                    HexFormat.fromHexDigitsToLong(json.required("incarnation").asText()),
                    json.path("dataKeyId").asText());
        } catch (IOException | IllegalArgumentException e) {
            throw new DamagedIdentity(file, e);
        }
    }

    /** The identity file exists but is invalid. */
    static final class DamagedIdentity extends RuntimeException {
        DamagedIdentity(Path file, Exception cause) {
            super(file + ": it does not hold an identity (" + cause.getMessage() + ")", cause);
        }
    }
}

package meridian.console;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import meridian.base.Bytes;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;

/** The console's static files, served from the class path. */
final class StaticAssets {
    static final String ROOT = "/console/";

    private static final String FOLDER = "META-INF/console/";
    private static final String INDEX = "index.html";

    /** All files are in one folder, so a name with a path is invalid. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+\\.[a-z0-9]+");

    /** A file with a content hash in its name is immutable. */
    private static final Pattern HASHED = Pattern.compile(".*-[A-Z0-9]{8}\\.[a-z0-9]+");

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    /** The content security policy forbids external resources, inline code and framing. */
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'";

    private final ClassLoader resources;
    private final Map<String, Packed> known = new ConcurrentHashMap<>();

    StaticAssets(ClassLoader resources) {
        this.resources = resources;
    }

    /** A file in plain and compressed form. */
    private record Packed(Bytes plain, Bytes zipped, String tag) {
        static Packed of(byte[] content) {
            ByteArrayOutputStream zipped = new ByteArrayOutputStream();
            try (GZIPOutputStream out = new GZIPOutputStream(zipped)) {
                out.write(content);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            CRC32 sum = new CRC32();
            sum.update(content);
            return new Packed(
                    Bytes.wrap(content),
                    Bytes.wrap(zipped.toByteArray()),
                    '"' + Long.toHexString(sum.getValue()) + '-' + content.length + '"');
        }
    }

    static AdminResponse redirect() {
        return AdminResponse.text(AdminResponse.FOUND, "The console is at " + ROOT)
                .with("location", ROOT);
    }

    AdminResponse respond(AdminRequest question) {
        String name = question.path().substring(ROOT.length());
        String file = name.isEmpty() ? INDEX : name;
        return find(file)
                .map(found -> respond(question, file, found))
                .orElseGet(() -> AdminResponse.text(
                        AdminResponse.NOT_FOUND,
                        file.equals(INDEX)
                                ? "The console's pages are not part of this build: build it with Node.js on the path,"
                                        + " and without -DskipConsole."
                                : "There is no such page."));
    }

    private static AdminResponse respond(AdminRequest question, String file, Packed found) {
        String type = TYPES.getOrDefault(file.substring(file.lastIndexOf('.') + 1), "application/octet-stream");
        boolean isKnown =
                question.header("if-none-match").filter(found.tag::equals).isPresent();
        boolean isZipped = question.header("accept-encoding").orElse("").contains("gzip");
        AdminResponse response = new AdminResponse(
                        isKnown ? AdminResponse.NOT_MODIFIED : AdminResponse.OK,
                        type,
                        isKnown ? Bytes.EMPTY : isZipped ? found.zipped : found.plain)
                .with("etag", found.tag)
                .with("vary", "accept-encoding")
                .with("cache-control", HASHED.matcher(file).matches() ? "max-age=31536000, immutable" : "no-cache")
                .with("content-security-policy", POLICY)
                .with("referrer-policy", "no-referrer");
        return isZipped && !isKnown ? response.with("content-encoding", "gzip") : response;
    }

    private Optional<Packed> find(String file) {
        if (!NAME.matcher(file).matches()) {
            return Optional.empty();
        }
        Packed packed = known.get(file);
        return packed == null ? read(file) : Optional.of(packed);
    }

    private Optional<Packed> read(String file) {
        try (InputStream resource = resources.getResourceAsStream(FOLDER + file)) {
            if (resource == null) {
                return Optional.empty();
            }
            Packed packed = Packed.of(resource.readAllBytes());
            known.put(file, packed);
            return Optional.of(packed);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package meridian.main;

import static meridian.testkit.Await.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A page in headless Chromium, driven over the DevTools protocol. */
final class Browser implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("chromium", "chromium-browser", "google-chrome");

    private final Process process;
    private final HttpClient http;
    private final WebSocket socket;
    private final Map<Integer, CompletableFuture<JsonNode>> requested = new ConcurrentHashMap<>();
    private final AtomicInteger questions = new AtomicInteger();
    private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

    /** The Chromium executable, if installed. */
    static Optional<Path> find() {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
                .flatMap(folder -> NAMES.stream().map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** @param folder the browser's profile folder */
    Browser(Path program, Path folder) throws IOException, InterruptedException {
        process = new ProcessBuilder(
                        program.toString(),
                        "--headless=new",
                        "--no-sandbox", // The sandbox is unavailable as root, and the pages are our own.
                        "--disable-gpu",
                        "--no-first-run",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + folder,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolveSibling("chromium.log").toFile())
                .start();
        http = HttpClient.newHttpClient();
        socket = http.newWebSocketBuilder()
                .buildAsync(page(folder.resolve("DevToolsActivePort")), new Listener())
                .join();
        request("Page.enable", Map.of());
        request("Runtime.enable", Map.of());
        request("Log.enable", Map.of());
    }

    /** Chromium picks a port and writes it to a file once it listens. */
    private URI page(Path chosen) throws IOException, InterruptedException {
        while (!Files.exists(chosen) || Files.size(chosen) == 0) {
            if (!process.isAlive()) {
                throw new IOException("Chromium ended with " + process.exitValue());
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
        String port = Files.readAllLines(chosen).getFirst();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/list"))
                .build();
        JsonNode pages = JSON.readTree(
                http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        for (JsonNode page : pages) {
            if (page.path("type").asText().equals("page")) {
                return URI.create(page.path("webSocketDebuggerUrl").asText());
            }
        }
        throw new IOException("Chromium has no page: " + pages);
    }

    /** Reassembles message fragments and dispatches the messages to their waiters. */
    private final class Listener implements WebSocket.Listener {
        private final StringBuilder message = new StringBuilder();

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence piece, boolean last) {
            message.append(piece);
            if (last) {
                take(message.toString());
                message.setLength(0);
            }
            socket.request(1);
            return CompletableFuture.completedStage(null);
        }
    }

    private void take(String message) {
        JsonNode json = read(message);
        switch (json.path("method").asText()) {
            case "Runtime.exceptionThrown" ->
                complaints.add(json.at("/params/exceptionDetails").toString());
            case "Log.entryAdded" -> {
                // Includes content security policy violations.
                if (json.at("/params/entry/level").asText().equals("error")) {
                    complaints.add(json.at("/params/entry").toString());
                }
            }
            default ->
                Optional.ofNullable(requested.remove(json.path("id").asInt()))
                        .ifPresent(response -> response.complete(json));
        }
    }

    private static JsonNode read(String json) {
        try {
            return JSON.readTree(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode request(String method, Map<String, ?> parameters) {
        int id = questions.incrementAndGet();
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        requested.put(id, response);
        ObjectNode question = JSON.createObjectNode().put("id", id).put("method", method);
        question.set("params", JSON.valueToTree(parameters));
        socket.sendText(question.toString(), true).join();
        JsonNode reported =
                response.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
        if (reported.has("error")) {
            throw new AssertionError(method + ": " + reported.path("error"));
        }
        return reported.path("result");
    }

    /** Returns and clears the page's errors. */
    List<String> complaints() {
        synchronized (complaints) {
            List<String> all = List.copyOf(complaints);
            complaints.clear();
            return all;
        }
    }

    /** Sets the viewport size in pixels. */
    void size(int width, int height) {
        request(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    }

    void open(String address) {
        request("Page.navigate", Map.of("url", address));
    }

    /** Evaluates a JavaScript expression in the page. */
    JsonNode evaluate(String expression) {
        JsonNode result = request(
                "Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (result.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + result.path("exceptionDetails"));
        }
        return result.path("result").path("value");
    }

    /** Waits until an expression is true; fails with what the page shows instead. */
    void await(String expression) throws InterruptedException {
        long begin = System.nanoTime();
        // A page that begins to load has no body yet.
        while (!evaluate("Boolean(document.body && (" + expression + "))").asBoolean()) {
            if (System.nanoTime() - begin > TIMEOUT.toNanos()) {
                throw new AssertionError(expression + " did not become true. The page says:\n"
                        + evaluate("location.href + '\\n' + document.body.innerText")
                                .asText()
                        + "\n" + complaints);
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    void awaitText(String text) throws InterruptedException {
        await("document.body.innerText.includes(" + quote(text) + ")");
    }

    /** Clicks the button or link with this text as soon as it exists. */
    void press(String text) throws InterruptedException {
        String found =
                "[...document.querySelectorAll('button, a, label')].findLast(each => (each.innerText ?? \"\").trim() === "
                        + quote(text) + " && !each.disabled)";
        await(found);
        evaluate(found + ".click()");
    }

    /** Types into the field of this name. */
    void type(String name, String text) throws InterruptedException {
        String found = "[...document.querySelectorAll('input, textarea')].find(each =>"
                + " [each.ariaLabel, each.labels?.[0]?.innerText.trim()].includes(" + quote(name) + "))";
        await(found);
        evaluate(found + ".select()");
        request("Input.insertText", Map.of("text", text));
    }

    private static String quote(String text) {
        return JSON.getNodeFactory().textNode(text).toString();
    }

    /** Takes a PNG screenshot of the viewport. */
    byte[] picture() {
        evaluate("document.activeElement.blur()");
        return Base64.getDecoder()
                .decode(request("Page.captureScreenshot", Map.of("format", "png"))
                        .path("data")
                        .asText());
    }

    @Override
    public void close() {
        socket.abort();
        http.close();
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}

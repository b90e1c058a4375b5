package meridian.worker.connect;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.time.Duration;
import java.util.Optional;
import meridian.base.Machine;
import meridian.pipeline.Input;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.NodeClient;

/** Copies a source's records into its {@link Staging}. */
interface Extractor {
    /** Numbers keep their digits. */
    ObjectMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    /** Continues at the staging's position. For a bounded source it commits once, and returns. */
    void run(Staging staging) throws Exception;

    static Extractor of(
            String name,
            Source source,
            Input.Staged input,
            WorkerApi.Environment environment,
            NodeClient node,
            String slot) {
        return switch (input) {
            case Input.Keys _ -> new KeyExtractor(name, source, node);
            case Input.Http http -> HttpExtractor.of(http, environment).repeated(source.every());
            case Input.Jdbc jdbc ->
                new TableExtractor(
                                environment.connection(jdbc.connection()),
                                jdbc,
                                source.columns().keySet())
                        .repeated(source.every());
            case Input.Capture capture ->
                new ChangeCapture(environment.connection(capture.connection()), capture, source, slot);
        };
    }

    default Extractor repeated(Optional<Duration> pause) {
        return staging -> {
            do {
                long started = Machine.clock().unixMillis();
                run(staging);
                staging.caughtUp(started);
                Thread.sleep(pause.orElse(Duration.ZERO));
            } while (pause.isPresent());
        };
    }
}

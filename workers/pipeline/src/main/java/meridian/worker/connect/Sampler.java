package meridian.worker.connect;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import meridian.base.Bytes;
import meridian.pipeline.Input;
import meridian.pipeline.Names;
import meridian.pipeline.PipelineFile;
import meridian.pipeline.Source;
import meridian.pipeline.WorkerApi;
import meridian.worker.common.KafkaClients;
import meridian.worker.common.NodeClient;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Reads the first records of sources for a preview, and changes nothing. */
public record Sampler(WorkerApi.PreviewRequest request, NodeClient node) {
    /** Empty for files. */
    public Optional<List<byte[]>> sample(String name, Source source) throws Exception {
        List<String> given = request.samples().get(name);
        if (given != null) {
            return Optional.of(
                    given.stream().map(line -> Bytes.utf8(line).array()).toList());
        }
        return switch (source.input()) {
            case Input.Files _ -> Optional.empty();
            case Input.Topic topic -> read(topic.name());
            case Input.Webhook _ ->
                read(Names.of(PipelineFile.parse(request.definition().text())
                                .pipeline()
                                .name())
                        .webhook(name));
            case Input.Capture capture ->
                extract(name, source, new Input.Jdbc(capture.connection(), capture.table(), Optional.empty()));
            case Input.Staged input -> extract(name, source, input);
        };
    }

    private Optional<List<byte[]>> read(String topic) {
        return Optional.of(new KafkaClients(request.environment().kafka())
                .read(topic, request.records()).stream()
                        .map(ConsumerRecord::value)
                        .filter(Objects::nonNull)
                        .toList());
    }

    private Optional<List<byte[]>> extract(String name, Source source, Input.Staged input) throws Exception {
        Sample sample = new Sample(new TreeMap<>(), new ArrayList<>(), request.records());
        try {
            Extractor.of(name, source, input, request.environment(), node, "").run(sample);
        } catch (CancellationException _) {
            // The sample is complete.
        }
        return Optional.of(sample.records);
    }

    private record Sample(NavigableMap<String, String> state, List<byte[]> records, int limit) implements Staging {
        @Override
        public void add(JsonNode record, boolean deleted) {
            records.add(Bytes.utf8(record.toString()).array());
            if (records.size() == limit) {
                throw new CancellationException();
            }
        }

        @Override
        public void commit(String position) {
            throw new CancellationException();
        }
    }
}

package meridian.flow;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.Formats;
import meridian.pipeline.Input;
import meridian.pipeline.Output;
import meridian.pipeline.Pipeline;
import meridian.pipeline.Sink;

/** Says what a restored pipeline can do, and where it would write duplicates. */
final class RestoreAdvice {
    private RestoreAdvice() {}

    /** Returns why a restored cluster could not continue from a checkpoint of this pipeline. */
    static Optional<String> obstacle(Pipeline pipeline) {
        if (pipeline.isBatch()) {
            return Optional.of("it is a batch job");
        }
        if (pipeline.sources().values().stream()
                .anyMatch(source -> source.input() instanceof Input.Capture capture && capture.postgres())) {
            return Optional.of("a replication slot of PostgreSQL cannot return to an earlier position");
        }
        if (pipeline.sinks().values().stream().anyMatch(sink -> sink.compact().isPresent())) {
            return Optional.of("files that wait for compaction are unfinished uploads");
        }
        return Optional.empty();
    }

    /**
     * @param compacted the topics that have kept their output from after the checkpoint
     * @param repeated where restored pipelines write results a second time
     */
    static String withState(Pipeline pipeline, Set<String> compacted, List<Output> repeated) {
        List<String> sources = pipeline.sources().keySet().stream()
                .filter(name -> repeated.stream()
                        .anyMatch(output -> reads(pipeline.source(name).input(), output)))
                .toList();
        return "It was restored from a backup. `meridian flow resume " + pipeline.name()
                + "` continues at its checkpoint"
                + (compacted.isEmpty()
                        ? "."
                        : ", and can write duplicates to compacted topics: " + String.join(", ", compacted) + ".")
                + (sources.isEmpty()
                        ? ""
                        : " Another pipeline can write duplicates to its sources: " + String.join(", ", sources) + ".");
    }

    private static boolean reads(Input input, Output output) {
        return switch (output) {
            case Output.Topic written ->
                input instanceof Input.Topic read && read.name().equals(written.name());
            case Output.Files written ->
                input instanceof Input.Files read
                        && overlap(read.location().prefix(), written.location().prefix());
            case Output.Keys written ->
                input instanceof Input.Keys read
                        && read.space().equals(written.space())
                        && overlap(read.prefix(), written.prefix());
            case Output.Cache _, Output.Jdbc _ -> false;
        };
    }

    private static boolean overlap(String prefix, String other) {
        return prefix.startsWith(other) || other.startsWith(prefix);
    }

    static String withoutState(Pipeline pipeline) {
        List<String> repeated = pipeline.sinks().values().stream()
                .map(Sink::output)
                .filter(output -> !(output instanceof Output.Staged))
                .map(Output::describe)
                .distinct()
                .toList();
        return "It was restored from a backup without its state: "
                + obstacle(pipeline).orElse("see `meridian backup status` and `meridian backup show`")
                + ". `meridian flow replay " + pipeline.name() + "` reads its sources again"
                + (repeated.isEmpty() ? "." : ", and writes duplicates to " + Formats.list(repeated) + ".");
    }
}

package meridian.flow;

import java.util.List;
import java.util.Map;
import meridian.cluster.Rpc;
import meridian.pipeline.WorkerApi;

/**
 * The first record of a pipeline in a backup. The checkpoint's files follow in order, each ended by an empty record.
 *
 * @param marks the positions of its staged sources and sinks
 */
record SavedPipeline(
        Deployment deployment,
        FlowState.Fence fence,
        WorkerApi.Checkpoint checkpoint,
        Map<String, String> marks,
        OutputLimits limits,
        List<SavedPipeline.File> files) {
    static final Rpc.Codec<SavedPipeline> JSON = Rpc.Codec.json(SavedPipeline.class);

    /** An object in the system bucket. */
    record File(String key, long size) {}

    /** Whether the pipeline was neither replaced, changed nor replayed before the backup copied its definition. */
    boolean belongsTo(Deployment restored) {
        return deployment.id().equals(restored.id())
                && deployment.generation() == restored.generation()
                && deployment.version() == restored.version()
                && restored.goal() != Deployment.Goal.STOPPED;
    }
}

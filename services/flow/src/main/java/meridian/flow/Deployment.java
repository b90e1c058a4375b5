package meridian.flow;

/**
 * Records what the commands have asked of a pipeline.
 *
 * @param id differs from that of a deleted pipeline of the same name
 * @param revision grows with each command
 * @param generation grows when the state is to be discarded
 * @param replayFromMillis where this generation begins in topics; negative for the sources' own settings
 * @param parallelism set by the autoscaler; 0 for that of the file
 */
record Deployment(
        String name,
        String id,
        int version,
        Goal goal,
        long revision,
        long generation,
        long replayFromMillis,
        int parallelism) {
    enum Goal {
        RUNNING,
        PAUSED,
        STOPPED,
        /** A jar of {@code flow package} runs it, without a worker. */
        PACKAGED
    }

    Deployment with(Goal next) {
        return goal == Goal.STOPPED && next == Goal.RUNNING
                ? replayed(-1)
                : new Deployment(name, id, version, next, revision + 1, generation, replayFromMillis, parallelism);
    }

    Deployment withVersion(int next) {
        return new Deployment(name, id, next, goal, revision, generation, replayFromMillis, 0);
    }

    Deployment rescaled(int next) {
        return new Deployment(name, id, version, goal, revision + 1, generation, replayFromMillis, next);
    }

    Deployment replayed(long fromMillis) {
        return new Deployment(name, id, version, Goal.RUNNING, revision + 1, generation + 1, fromMillis, parallelism);
    }
}

package meridian.worker.job;

import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.pipeline.PipelineFile;
import meridian.worker.common.PipelineException;

/** Reports the failures of planning as errors in the pipeline file. */
record FileErrors(PipelineFile file) {
    private static final Pattern POSITION =
            Pattern.compile("(?:From|[Aa]t) line (\\d+), column \\d+(?: to line \\d+, column \\d+)?[:.]? ?");

    /** Reports a failure as an error at this key of the file. */
    <T> T at(String path, Callable<T> work) {
        try {
            return work.call();
        } catch (Exception | AssertionError | StackOverflowError | LinkageError e) {
            Matcher position = POSITION.matcher(PipelineException.causes(e).toString());
            String message = (e instanceof ClassNotFoundException ? "the jar has no class " : "")
                    + PipelineException.describe(e)
                            .replaceFirst("Was expecting.*", "")
                            .replaceFirst(
                                    "^There are not enough rules.*TableSourceScan.*",
                                    "a lookup can only be joined, with FOR SYSTEM_TIME AS OF a column of PROCTIME()")
                            .replaceFirst(
                                    "^Table sink .* doesn't support consuming .* produced by node (\\w+).*",
                                    "its rows are updated by $1, so it needs a key, and cannot write files");
            throw PipelineException.permanent(file.error(
                    path,
                    position.find() ? Integer.parseInt(position.group(1)) : 0,
                    POSITION.matcher(message).replaceAll("").strip()));
        }
    }
}

package meridian.query.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import meridian.analysis.ModelCard;
import meridian.analysis.TrainingOptions;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Screen;
import meridian.query.QueryApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian model}. */
public final class ModelCommands {
    private ModelCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                "model",
                "Trains models for score() in queries and pipelines.",
                () -> List.of(
                        CommandEntry.of("train", () -> new Train()),
                        CommandEntry.of("import", () -> new Import()),
                        ApiCommand.table("list", QueryApi.MODELS, "model list", ModelText.HEADER, ModelText::row),
                        ApiCommand.read(
                                "show",
                                QueryApi.MODEL_VERSIONS,
                                "model show fraud@2",
                                (all, screen) -> ModelText.print(all[all.length - 1], screen)),
                        CommandEntry.of("compare", () -> new Compare()),
                        ApiCommand.delete(QueryApi.DELETE_MODEL, "model delete fraud@1", "model")));
    }

    @Command(
            description = "Cross-validates algorithms and parameters, and stores the best as a new version.",
            footer = {
                "",
                "Examples:",
                "  meridian model train fraud --query \"from payments\" --target label",
                "  meridian model train groups --query \"from users\" --type clustering"
            })
    private static final class Train extends JobCommand {
        @Parameters(paramLabel = "NAME", description = "The model.")
        private String name = "";

        @Option(
                names = "--query",
                required = true,
                paramLabel = "SQL",
                description = "The training data. All columns but the target are inputs.")
        private String query = "";

        @Option(names = "--target", paramLabel = "COLUMN", description = "The column to predict.")
        private String target = "";

        @Option(
                names = "--type",
                paramLabel = "TYPE",
                description = "classification, regression, clustering or anomaly (default: by the target).")
        private ModelCard.@Nullable ModelType type;

        @Option(
                names = "--algorithm",
                split = ",",
                paramLabel = "NAME",
                description = "logistic, linear, tree, forest, kmeans or svm (default: all that apply).")
        private List<String> algorithms = new ArrayList<>();

        @Option(
                names = "--param",
                paramLabel = "NAME=VALUES",
                description = "Values to try, such as depth=4,8. Can be repeated.")
        private Map<String, String> parameters = new HashMap<>();

        @Option(names = "--folds", paramLabel = "N", description = "Of the cross-validation (default: 5).")
        private int folds = 5;

        @Option(names = "--seed", paramLabel = "N", description = "Of all random choices (default: 1).")
        private long seed = 1;

        @Override
        protected void run(ClusterConnection cluster) {
            Map<String, List<Double>> values = new HashMap<>();
            try {
                parameters.forEach((parameter, list) -> values.put(
                        parameter,
                        Stream.of(list.split(",")).map(Double::valueOf).toList()));
            } catch (NumberFormatException e) {
                throw new Failure("--param takes numbers, as in depth=4,8.", e);
            }
            ModelText.print(
                    fetch(
                            cluster,
                            QueryApi.CREATE_MODEL,
                            new QueryApi.NewModel(
                                    name,
                                    sql(query),
                                    new TrainingOptions(type, target, algorithms, values, folds, seed)),
                            QueryApi.Model.class),
                    screen);
        }
    }

    @Command(
            description = "Stores an ONNX file as a new version.",
            footer = {"", "Examples:", "  meridian model import fraud s3://lake/fraud.onnx"})
    private static final class Import extends JobCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "The model.")
        private String name = "";

        @Parameters(index = "1", paramLabel = "URL", description = "The file, in a bucket.")
        private String url = "";

        @Override
        protected void run(ClusterConnection cluster) {
            if (!url.startsWith("s3://")) {
                throw new Failure("Upload the file with `" + Screen.COMMAND + " files cp`, and give its s3:// URL.");
            }
            ModelText.print(
                    fetch(cluster, QueryApi.CREATE_MODEL, new QueryApi.NewModel(name, url, null), QueryApi.Model.class),
                    screen);
        }
    }

    @Command(
            description = "Shows the metrics of models and versions side by side.",
            footer = {"", "Examples:", "  meridian model compare fraud", "  meridian model compare fraud@1 risk@4"})
    private static final class Compare extends RemoteCommand {
        @Parameters(arity = "1..*", paramLabel = "NAME", description = "A model for all its versions, or NAME@VERSION.")
        private List<String> names = new ArrayList<>();

        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            output.table(
                    ModelText.HEADER,
                    names.stream()
                            .flatMap(name -> Stream.of(QueryApi.MODEL_VERSIONS.send(cluster, name)))
                            .toList(),
                    ModelText::row);
        }
    }
}

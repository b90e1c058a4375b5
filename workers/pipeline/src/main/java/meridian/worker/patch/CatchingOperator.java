package meridian.worker.patch;

import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.server.PatchedLibrary;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.SimpleCounter;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.AbstractStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.CountingOutput;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperator;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactoryUtil;
import org.apache.flink.streaming.api.operators.StreamOperatorParameters;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.streaming.api.transformations.SideOutputTransformation;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.streaming.runtime.tasks.WatermarkGaugeExposingOutput;
import org.apache.flink.table.data.RowData;
import org.apache.flink.util.OutputTag;

/** Runs a stateless operator of the planner, and turns its exceptions into rows of a side output. */
public final class CatchingOperator extends AbstractStreamOperator<RowData>
        implements OneInputStreamOperator<RowData, RowData> {
    private static final Field FACTORY = PatchedLibrary.field(OneInputTransformation.class, "operatorFactory");

    private final transient Counter emitted = new SimpleCounter();
    private final Factory factory;
    private final OneInputStreamOperator<RowData, RowData> inner;

    /** Returns the row for the side output, or throws to fail the job. */
    public interface Handler extends Serializable {
        Optional<RowData> handle(RowData input, Exception error) throws Exception;
    }

    private CatchingOperator(StreamOperatorParameters<RowData> parameters, Factory factory) {
        super(parameters);
        this.factory = factory;
        this.inner = StreamOperatorFactoryUtil.<RowData, OneInputStreamOperator<RowData, RowData>>createOperator(
                        factory.inner,
                        taskOf(parameters),
                        parameters.getStreamConfig(),
                        new CountingOutput<>(
                                (WatermarkGaugeExposingOutput<StreamRecord<RowData>>) parameters.getOutput(), emitted),
                        parameters.getOperatorEventDispatcher())
                .f0;
    }

    @SuppressWarnings("unchecked") // The output type of the task is not used.
    private static StreamTask<RowData, ?> taskOf(StreamOperatorParameters<RowData> parameters) {
        return (StreamTask<RowData, ?>) parameters.getContainingTask();
    }

    /** Wraps the operator of a transformation. Returns its side output, or empty if it is wrapped already. */
    public static Optional<Transformation<RowData>> wrap(
            OneInputTransformation<?, ?> operator, OutputTag<RowData> errors, Handler handler) {
        StreamOperatorFactory<RowData> original = PatchedLibrary.read(FACTORY, operator);
        if (original instanceof Factory) {
            return Optional.empty();
        }
        PatchedLibrary.write(FACTORY, operator, new Factory(original, errors, handler));
        return Optional.of(new SideOutputTransformation<>(operator, errors));
    }

    @Override
    public void processElement(StreamRecord<RowData> record) throws Exception {
        long before = emitted.getCount();
        try {
            inner.processElement(record);
        } catch (Exception | StackOverflowError e) {
            // Once it has emitted a row, the exception may be that of a later operator in the chain.
            if (emitted.getCount() > before) {
                throw e;
            }
            factory.handler
                    .handle(record.getValue(), e instanceof Exception failure ? failure : new ExecutionException(e))
                    .ifPresent(row -> output.collect(factory.errors, new StreamRecord<>(row)));
        }
    }

    @Override
    public void processWatermark(Watermark watermark) throws Exception {
        inner.processWatermark(watermark);
    }

    @Override
    public void open() throws Exception {
        inner.open();
    }

    @Override
    public void close() throws Exception {
        inner.close();
        super.close();
    }

    private static final class Factory extends AbstractStreamOperatorFactory<RowData>
            implements OneInputStreamOperatorFactory<RowData, RowData> {
        private final StreamOperatorFactory<RowData> inner;
        private final OutputTag<RowData> errors;
        private final Handler handler;

        Factory(StreamOperatorFactory<RowData> inner, OutputTag<RowData> errors, Handler handler) {
            this.inner = inner;
            this.errors = errors;
            this.handler = handler;
            setChainingStrategy(inner.getChainingStrategy());
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Flink declares it so.
        public <T extends StreamOperator<RowData>> T createStreamOperator(
                StreamOperatorParameters<RowData> parameters) {
            return (T) new CatchingOperator(parameters, this);
        }

        @Override
        public Class<CatchingOperator> getStreamOperatorClass(ClassLoader loader) {
            return CatchingOperator.class;
        }
    }
}

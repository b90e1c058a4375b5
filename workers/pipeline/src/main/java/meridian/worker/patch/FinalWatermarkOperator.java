package meridian.worker.patch;

import org.apache.flink.streaming.api.functions.ProcessFunction;
import org.apache.flink.streaming.api.operators.ProcessOperator;
import org.apache.flink.streaming.api.watermark.Watermark;
import org.apache.flink.streaming.runtime.watermarkstatus.WatermarkStatus;

/** Emits the final watermark itself. Flink drops that of an idle source, whose open windows would be lost when the pipeline is stopped. */
public class FinalWatermarkOperator<T> extends ProcessOperator<T, T> {
    public FinalWatermarkOperator(ProcessFunction<T, T> function) {
        super(function);
    }

    @Override
    public void finish() throws Exception {
        output.emitWatermarkStatus(WatermarkStatus.ACTIVE);
        output.emitWatermark(Watermark.MAX_WATERMARK);
        super.finish();
    }
}

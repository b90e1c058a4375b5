package meridian.console.history;

import java.util.function.IntToDoubleFunction;

/** Time series with one value per step; NaN if unknown. */
final class Curve {
    private final TimeGrid span;
    private final float[] values;

    Curve(TimeGrid span, IntToDoubleFunction value) {
        this.span = span;
        this.values = new float[span.count()];
        for (int i = 0; i < values.length; i++) {
            values[i] = (float) value.applyAsDouble(i);
        }
    }

    TimeGrid span() {
        return span;
    }

    int count() {
        return values.length;
    }

    float get(int index) {
        return values[index];
    }
}

// Continues a trace through the topic "orders". No instrumentation knows that a transaction can send a message.
import { context, propagation, SpanKind, SpanStatusCode, trace } from "@opentelemetry/api";

const attributes = { "messaging.system": "kafka", "messaging.destination.name": "orders" };

function inSpan(name, kind, parent, work) {
  return trace.getTracer("shop").startActiveSpan(name, { kind, attributes }, parent, async (span) => {
    try {
      return await work();
    } catch (error) {
      span.setStatus({ code: SpanStatusCode.ERROR, message: error.message });
      throw error;
    } finally {
      span.end();
    }
  });
}

/** The work receives the `traceparent` for its message. */
export const sending = (work) =>
  inSpan("send orders", SpanKind.PRODUCER, context.active(), () => {
    const headers = { traceparent: "" };
    propagation.inject(context.active(), headers);
    return work(headers.traceparent);
  });

export function processing(message, work) {
  const parent = propagation.extract(context.active(), { traceparent: message.headers?.traceparent?.toString() });
  return inSpan("process orders", SpanKind.CONSUMER, parent, () => work(message));
}

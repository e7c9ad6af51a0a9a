/** Turns the diagnostics channels of all nodes and clients in this process into spans. */
import { subscribe, tracingChannel } from 'node:diagnostics_channel';
import { type Attributes, type Span, SpanStatusCode, trace } from '@opentelemetry/api';
import type {
  CommandMessage,
  DiagnosticSource,
  LeadershipMessage,
  ReadMessage,
  SlotMessage,
} from '@rsl/core';

const tracer = trace.getTracer('rsl');

const attributesOf = ({ group, replica }: DiagnosticSource): Attributes => ({
  'rsl.group': group,
  'rsl.replica': replica,
});

/** Arguments and results may be confidential, so the spans do not include them. */
function traceCalls(kind: 'command' | 'read'): void {
  const spans = new WeakMap<object, Span>();
  tracingChannel<CommandMessage | ReadMessage>(`rsl:${kind}`).subscribe({
    // `start` runs in the caller's context, so the caller's active span becomes the parent.
    start(call) {
      const name = call.name === undefined ? kind : `${kind} ${call.name}`;
      spans.set(call, tracer.startSpan(name, { attributes: attributesOf(call) }));
    },
    error(call) {
      if (call.error instanceof Error) spans.get(call)?.recordException(call.error);
      spans.get(call)?.setStatus({ code: SpanStatusCode.ERROR });
    },
    asyncEnd: (call) => spans.get(call)?.end(),
    asyncStart() {},
    end() {},
  });
}

/** Call this once, after registering a tracer provider. */
export function traceRsl(): void {
  traceCalls('command');
  traceCalls('read');

  // A slot holds the commands of many callers, so its span has no parent.
  subscribe('rsl:slot', (message) => {
    const { commands, durationMs, slot, ...source } = message as SlotMessage;
    const attributes = { ...attributesOf(source), 'rsl.slot': slot, 'rsl.commands': commands };
    const endTime = performance.now();
    const options = { attributes, startTime: endTime - durationMs, root: true };
    tracer.startSpan('execute', options).end(endTime);
  });

  subscribe('rsl:leadership', (message) => {
    const { leader, state, ...source } = message as LeadershipMessage;
    const attributes = { ...attributesOf(source), 'rsl.leader': leader };
    tracer.startSpan(state, { attributes, root: true }).end();
  });
}

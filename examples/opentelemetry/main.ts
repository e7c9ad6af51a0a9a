/** Traces a request that calls a node and a remote client, and checks the resulting spans. */
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { SpanStatusCode, trace } from '@opentelemetry/api';
import {
  InMemorySpanExporter,
  NodeTracerProvider,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-node';
import { connect, startNode } from '@rsl/node';
import getPort from 'get-port';
import { counter } from './counter.ts';
import { traceRsl } from './tracing.ts';

// In production, use a BatchSpanProcessor with the exporter for your collector.
const exporter = new InMemorySpanExporter();
const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] });
provider.register();
traceRsl();

const dataDir = await mkdtemp(join(tmpdir(), 'rsl-opentelemetry-'));
const address = `127.0.0.1:${await getPort()}`;
const node = await startNode({ machine: counter, dataDir, listen: address });
const client = connect<typeof counter>({ addresses: [address] });

const requestId = await trace.getTracer('example').startActiveSpan('request', async (span) => {
  await node.commands.add(5);
  await assert.rejects(client.commands.add(-1), { code: 'negative' });
  assert.equal(await client.queries.total(), 5);
  span.end();
  return span.spanContext().spanId;
});
await client.close();
await node.close();
await rm(dataDir, { recursive: true });
await provider.forceFlush();

const spans = exporter.getFinishedSpans();
const calls = spans
  .filter(({ parentSpanContext }) => parentSpanContext?.spanId === requestId)
  .map(({ attributes, name, status }) => {
    const caller = attributes['rsl.replica'] === undefined ? 'client' : 'node';
    return `${caller}: ${name}${status.code === SpanStatusCode.ERROR ? ' (failed)' : ''}`;
  });
console.log(['request', ...calls].join('\n  '));
assert.deepEqual(calls, [
  'node: command add',
  'client: command add (failed)',
  'client: read total',
]);
assert.ok(spans.some(({ name }) => name === 'leading'));
const executed = spans.map(({ attributes }) => Number(attributes['rsl.commands'] ?? 0));
assert.equal(
  executed.reduce((sum, count) => sum + count),
  2,
);

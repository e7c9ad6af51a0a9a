/**
 * Runs writers with the client library of one revision, until its parent sends a message. The
 * arguments are the name of the subject and the writers' options as JSON.
 */
import { once } from 'node:events';
import { createApplicationWriter } from './application-workload.ts';
import { type Progress, runWriter } from './load.ts';
import { createSessionWriter } from './redis-workload.ts';
import type { WriterOptions } from './subject.ts';

const [subject, writers = ''] = process.argv.slice(2);
const createWriter = subject === 'application' ? createApplicationWriter : createSessionWriter;
const report = (progress: Progress): void => void process.send?.(progress);

const stops = (JSON.parse(writers) as WriterOptions[]).map((options) =>
  runWriter(createWriter(options), { name: options.name, rounds: 0 }, report),
);
await once(process, 'message');
await Promise.all(stops.map((stop) => stop()));

/** A client process that acquires the lock, reports its fencing token and never releases it. */
import { connect } from '@rsl/node';
import type { lockService } from './locks.ts';

const addresses = process.argv.slice(2);
const client = connect<typeof lockService>({ addresses, sessionTtlMs: 3_000 });
process.send?.({ token: await client.commands.acquire('printer') });
process.on('disconnect', () => void client.close());

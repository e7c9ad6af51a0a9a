// client.mjs: calls the group from a process that is not a member.
import { connect } from '@rsl/node';

const client = connect({ addresses: ['127.0.0.1:7001', '127.0.0.1:7002', '127.0.0.1:7003'] });

await client.commands.add({ item: 'apple', count: 3 });
await client.commands.take('apple');
console.log('apples:', await client.queries.count('apple'));
await client.commands.take('pear').catch((error) => console.log('pears:', error.code));
await client.close();

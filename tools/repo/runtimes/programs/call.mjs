// Connects with each of the options in the argument, and prints `served` or the error code of each.
import { silentLogger } from '@rsl/core';
import { connect } from '@rsl/node';

const outcomes = [];
for (const options of JSON.parse(process.argv[2])) {
  const client = connect({ ...options, logger: silentLogger });
  const query = client.queries.count('apple', { timeoutMs: 60_000 });
  outcomes.push(
    await query.then(
      () => 'served',
      (error) => error.code,
    ),
  );
  await client.close();
}
console.log(outcomes.join(' '));

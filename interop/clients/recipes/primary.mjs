/**
 * @file Runs the recipe in its argument as a worker of Node.js's cluster module. On SIGTERM it closes the worker's
 * server without sending a signal, and exits only when the worker has exited by itself.
 */
import cluster from 'node:cluster';

cluster.setupPrimary({ exec: process.argv[2] });
cluster.fork().once('exit', (status) => {
  process.exitCode = status ?? 1;
});
process.once('SIGTERM', () => cluster.disconnect());

// Packages that examples import, but that are not installed for the linters. The scenario grpc runs those examples.
declare module 'rocketmq-client-nodejs';

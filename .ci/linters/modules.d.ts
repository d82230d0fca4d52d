// Packages that are not installed for the linters. The scenarios grpc and thirdparty run the programs that import them.
declare module 'ali-ons';
declare module 'rocketmq-client-nodejs';

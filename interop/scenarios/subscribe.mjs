// Subscribes to a broker on the websocket at a URL, and prints each message of the subscription.
//   node --experimental-websocket subscribe.mjs URL BROKER
const [url, broker] = process.argv.slice(2);
const socket = new WebSocket(url, 'namesrv.v1');
socket.onopen = () => socket.send(JSON.stringify({ op: 'subscribe', id: 's1', brokers: [broker] }));
/** @param {{ data: string }} event */
socket.onmessage = ({ data }) => {
  if (JSON.parse(data).id === 's1') console.log(data.trim());
};

// Runs in the main process of an app that plain-app.mjs has launched, and evaluates the code that it sends.
const electron = require('electron');

/** @param {string} code */
async function evaluate(code) {
  const run = new Function('electron', 'window', `return (${code || 'null'});`);
  return await run(electron, electron.app.isReady() ? electron.BrowserWindow.getAllWindows()[0] : undefined);
}

process.on('message', (code) => {
  evaluate(String(code)).then(
    (value) => process.send?.({ value }),
    (error) => process.send?.({ error: String(error) }),
  );
});
void evaluate(process.env.QUORUMLAB_BEFORE_APP ?? '');
